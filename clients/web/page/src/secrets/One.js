// The page of a secret or config: the services that use it, the versions, and a config's content.
import { useMemo } from 'preact/hooks';
import { Ago, size } from '../dashboard/formats.js';
import { Answered, Facts, Missing, Page, Section } from '../dashboard/Page.js';
import { Button } from '../parts/Button.js';
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { Icon } from '../parts/Icon.js';
import { save } from '../parts/save.js';
import { attempt } from '../parts/toasts.js';
import { engineOf } from '../picture/engine.js';
import { navigate } from '../route.js';
import { ask } from '../server.js';
import { say } from '../words.js';
import { decodeBase64, textOf } from './content.js';
import { Form } from './Form.js';
import { StoredTable } from './List.js';
import { useStore } from './store.js';
import { Users } from './Users.js';
import { isManaged, stackOf, usersOf, usesIn, versionsOf } from './versions.js';

/** @typedef {{ cluster: import('../dashboard/Dashboard.js').Cluster, kind: import('./versions.js').Kind }} Given */
/** @typedef {import('./versions.js').Stored} Stored */
/** @typedef {import('./store.js').Store} Store */

/** @param {{ config: Stored }} given */
function Content({ config }) {
    const [bytes, text] = useMemo(() => {
        const all = decodeBase64(config.Spec.Data);
        return [all, textOf(all)];
    }, [config.ID]);
    const download = html`<${Button} icon="download" label=${say('secrets.download')} onClick=${() => save(new Blob([bytes]), config.Spec.Name)} />`;
    return html`<${Section} title=${say('secrets.content')} note=${size(bytes.length)} actions=${download}>
        ${text === null ? html`<p class="page-empty card soft">${say('configs.binary')}</p>` : html`<pre class="config-content card" tabindex="0">${text}</pre>`}
    <//>`;
}

/** @param {Given & { stored: Stored, store: Store }} given */
function StoredActions({ cluster, kind, stored, store: { all, services } }) {
    const name = stored.Spec.Name;
    const isUsed = usersOf(kind, [stored], services, all).length > 0;
    async function remove() {
        const formerly = services.filter((service) => usesIn(kind, service.PreviousSpec?.TaskTemplate, all).some((use) => use.name === name));
        const text = `${say('secrets.removeWhat')} ${formerly.length ? say('secrets.noRollback', { names: formerly.map((service) => service.Spec.Name).join(', ') }) : ''}`;
        if (!(await question({ title: say('secrets.removeTitle', { name }), text, action: say('secrets.remove'), danger: true }))) return;
        await attempt(() => ask('DELETE', `${engineOf(cluster.scope)}/${kind}/${stored.ID}`).then(() => navigate(cluster.link(kind))));
    }
    return html`${!isManaged(stored) && html`<a class="button" href=${cluster.link(kind, name, 'rotate')}><${Icon} name="again" />${say('secrets.rotate')}</a>`}
        <${Button} icon="bin" kind="danger" label=${say('secrets.remove')} disabled=${isUsed} tip=${isUsed ? say('secrets.inUse') : undefined} onClick=${remove} />`;
}

/**
 * Renders the details or the rotation form of an existing secret or config.
 *
 * @param {Given & { name: string, tab: string }} given
 */
function Known({ cluster, kind, name, tab }) {
    const response = useStore(cluster, kind);
    const stored = response.value?.all.find((candidate) => candidate.Spec.Name === name);
    const versions = stored && response.value ? versionsOf(stored, response.value.all) : [];
    const isRotating = tab === 'rotate' && stored && !isManaged(stored);
    /** @param {Store} store */
    function content(store) {
        if (!stored) return html`<${Missing} text=${say(kind + '.unknown', { name })} isLimited=${cluster.isLimited} />`;
        if (isRotating) return html`<${Form} cluster=${cluster} kind=${kind} former=${{ stored, store, onOvertaken: response.again }} />`;
        const labels = Object.entries(stored.Spec.Labels ?? {}).filter(([key]) => !/^(com\.docker\.stack|io\.panal)\./.test(key));
        const facts = [
            [say('secrets.made'), html`<${Ago} at=${stored.CreatedAt} />`],
            [say('picture.stack'), stackOf(stored)],
            ['ID', html`<code>${stored.ID}</code>`],
            [say('secrets.content'), kind === 'secrets' && say('secrets.neverShown')],
            [say('secrets.labels'), labels.map(([key, value]) => html`<div><code>${key}=${value}</code></div>`)],
        ];
        return html`${isManaged(stored) && html`<p class="notice">${say('secrets.managed')}</p>`}
            <${Facts} of=${facts} />
            <${Users} cluster=${cluster} kind=${kind} store=${store} versions=${versions} onChanged=${response.again} />
            ${kind === 'configs' && html`<${Content} config=${stored} />`}
            ${versions.length > 1 && html`<${Section} title=${say('secrets.versions')}><${StoredTable} cluster=${cluster} kind=${kind} store=${store} shown=${versions} /><//>`}`;
    }
    return html`<${Page}
        title=${isRotating ? say('secrets.newVersion') : name}
        above=${[[say('dashboard.section.' + kind), cluster.link(kind)], ...(isRotating ? [[name, cluster.link(kind, name)]] : [])]}
        mark=${!isRotating && stored && stored !== versions[0] && html`<span class="mark">${say('secrets.earlier')}</span>`}
        actions=${stored && !isRotating && cluster.rights.deploys(stackOf(stored)) && html`<${StoredActions} cluster=${cluster} kind=${kind} stored=${stored} store=${response.value} />`}
    >
        <${Answered} answer=${response}>${content}<//>
    <//>`;
}

/**
 * Renders the page of a secret or config, or the creation form if the name is `+`.
 *
 * @param {Given & { name: string, tab: string }} props
 */
export function One(props) {
    const { cluster, kind, name } = props;
    if (name !== '+') return html`<${Known} ...${props} />`;
    return html`<${Page} title=${say(kind + '.new')} above=${[[say('dashboard.section.' + kind), cluster.link(kind)]]}><${Form} cluster=${cluster} kind=${kind} /><//>`;
}
