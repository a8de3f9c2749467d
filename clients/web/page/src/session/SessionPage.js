// The page of a playground session: machines, terminals, map and lesson.
import { useSignalEffect } from '@preact/signals';
import { useEffect, useLayoutEffect, useMemo } from 'preact/hooks';
import { Uploads } from '../files/Uploads.js';
import { remember } from '../home/remembered.js';
import { Lesson } from '../lesson/Lesson.js';
import { openLive } from '../live.js';
import { html } from '../parts/html.js';
import { Split } from '../parts/Split.js';
import { Picture } from '../picture/Picture.js';
import { EVERYTHING, rightsOf } from '../rights.js';
import { say } from '../words.js';
import { openDesk } from './desk.js';
import { Ended } from './Ended.js';
import { area, isShown, moved, show, sizes } from './layout.js';
import { Machines } from './Machines.js';
import { Notices } from './Notices.js';
import { Panes } from './Panes.js';
import { Areas, Top } from './Top.js';
import { sessionName } from './names.js';

/** Connects to a session, and renders the session's resizable panels. @param {{ sessionKey: string }} given */
export function SessionPage({ sessionKey }) {
    const live = useMemo(() => openLive('/api/sessions/' + sessionKey), [sessionKey]);
    const desk = useMemo(() => openDesk(sessionKey), [sessionKey]);
    useEffect(() => live.close, [live]);
    useSignalEffect(() => {
        const session = live.session.value;
        if (!session) return;
        document.title = sessionName(session) + ' · Panal';
        remember(session);
        desk.follow(session.machines);
    });

    const session = live.session.value;
    useLayoutEffect(() => {
        if (session) show('lesson', Boolean(session.lesson));
    }, [!session, session?.lesson?.name]);
    if (live.ended.value) return html`<${Ended} sessionKey=${sessionKey} name=${session && sessionName(session)} />`;
    if (!session) return html`<main class="waiting"><span class="spinner" /> ${say('parts.loading')}</main>`;

    const size = sizes();
    /** @param {keyof typeof size} which @param {'start' | 'end'} side */
    const split = (which, side) =>
        html`<${Split} label=${say('session.sizeOf.' + which)} side=${side} flat=${which === 'map'} ...${size[which]}
            onSize=${(/** @type {number} */ to) => (moved.value = { ...moved.value, [which]: to })} />`;
    /** @param {string[]} parts */
    const link = (...parts) => ['/s', sessionKey, 'cluster', ...parts.map(encodeURIComponent)].join('/');
    /** @type {typeof desk.run} */
    function run(...command) {
        area.value = 'panes';
        return desk.run(...command);
    }
    return html`<div class="session" style=${`--machines: ${size.machines.size}px; --map: ${size.map.size}px; --side: ${size.lesson.size}px`}>
        <${Top} session=${session} />
        <${Notices} live=${live} />
        <div class=${'session-body' + (isShown('map') ? ' with-map' : '')}>
            ${isShown('machines') && html`<${Machines} session=${session} live=${live} desk=${desk}>${split('machines', 'start')}<//>`}
            ${isShown('map') &&
            html`<section class="map" aria-label=${say('session.map')}>
                <${Picture} scope=${live.scope} live=${live} rights=${rightsOf(EVERYTHING)} link=${link} />
                ${split('map', 'start')}
            </section>`}
            <${Panes} session=${session} desk=${desk} isShown=${isShown('panes')} />
            ${(isShown('lesson') || session.lesson) &&
            html`<aside class="side" aria-label=${say('session.lesson')} hidden=${!isShown('lesson')}>
                <${Lesson} session=${session} live=${live} run=${run} />
                ${split('lesson', 'end')}
            </aside>`}
        </div>
        <${Areas} session=${session} />
        <${Uploads} />
    </div>`;
}
