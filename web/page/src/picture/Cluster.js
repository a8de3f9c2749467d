// The dashboard's page: one cluster, without sessions and machines.
import './words.js';
import { useSignal } from '@preact/signals';
import { useEffect, useMemo } from 'preact/hooks';
import { NoRight } from '../home/NoRight.js';
import { openLive } from '../live.js';
import { html } from '../parts/html.js';
import { Cell } from '../parts/Icon.js';
import { Preferences } from '../parts/theme.js';
import { attempt } from '../parts/toasts.js';
import { ask } from '../server.js';
import { say } from '../words.js';
import { Picture } from './Picture.js';

const SCOPE = '/api/cluster';

export function Cluster() {
    const live = useMemo(() => openLive(SCOPE), []);
    const about = useSignal(/** @type {{ name: string, readOnly: boolean } | null} */ (null));
    useEffect(() => live.close, [live]);
    useEffect(() => {
        // The header says why, if the connection fails.
        if (live.connected.value) attempt(() => ask('GET', SCOPE)).then((answer) => (about.value = answer ?? null));
    }, [live.connected.value]);
    const name = about.value?.name ?? '';
    document.title = (name || say('picture.cluster')) + ' · Panal';
    if (live.refused.value) {
        return html`<main class="home"><${NoRight} title=${say('picture.noToken')} what=${say('picture.noTokenWhat')} /></main>`;
    }
    return html`<div class="cluster">
        <header class="top">
            <span class="top-home"><${Cell} /></span>
            <h1 class="clip">${say('picture.cluster')}</h1>
            <code class="soft clip grow">${name}</code>
            ${about.value?.readOnly && html`<span class="mark">${say('picture.readOnly')}</span>`}
            ${!live.connected.value && html`<span class="mark warn" role="status">${say('parts.unreachable')}</span>`}
            <${Preferences} />
        </header>
        <main><${Picture} scope=${SCOPE} live=${live} rights=${{ change: about.value?.readOnly === false }} /></main>
    </div>`;
}
