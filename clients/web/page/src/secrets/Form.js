// The form that creates a secret or config, or a new version of either.
import { useSignal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import { size } from '../dashboard/formats.js';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { describeFailure } from '../parts/refusals.js';
import { useUnsaved } from '../parts/unsaved.js';
import { engineOf } from '../picture/engine.js';
import { navigate } from '../route.js';
import { ask } from '../server.js';
import { say } from '../words.js';
import { applyTextEdit, decodeBase64, encodeBase64, LIMITS, textOf } from './content.js';
import { rollOutVersion } from './store.js';
import { nextVersion, plainName, stackOf, usersOf, versionsOf } from './versions.js';

/** @typedef {{ cluster: import('../dashboard/Dashboard.js').Cluster, kind: import('./versions.js').Kind }} Given */
/** @typedef {{ stored: import('./versions.js').Stored, store: import('./store.js').Store }} Former */

/** Explains the effects of a rotation, now and at the next deployment. @param {Given & Former} given */
function Consequences({ kind, stored, store: { all, services } }) {
    const users = usersOf(kind, versionsOf(stored, all), services, all);
    const names = (/** @type {typeof users} */ some) => some.map((user) => user.name).sort().join(', ');
    const jobs = users.filter((user) => user.isJob);
    const next = nextVersion(stored, all).Name;
    const outside = [...new Set(users.map((user) => user.stack))].filter((stack) => stack && stack !== stackOf(stored));
    const warnings = [
        jobs.length > 0 && say('secrets.jobsRun', { names: names(jobs) }),
        stackOf(stored) && say('secrets.ownStack', { stack: stackOf(stored), name: plainName(stored) }),
        ...outside.map((stack) => say('secrets.otherStack', { stack, name: next })),
        users.some((user) => user.uses.some((use) => use.volume)) && say('secrets.ofRepository'),
    ];
    return html`<p>${users.length ? say('secrets.rotateWhat', { name: next, names: names(users) }) : say('secrets.rotateUnused', { name: next })}</p>
        ${warnings.filter(Boolean).map((text) => html`<p class="notice warn">${text}</p>`)}`;
}

/**
 * Renders the form for a name and content. A rotation also updates the services that use a previous version.
 *
 * @param {Given & { former?: Former & { onOvertaken: () => void } }} given `former`: the version to rotate
 */
export function Form({ cluster, kind, former }) {
    const first = textOf(decodeBase64(former?.stored.Spec.Data)) ?? '';
    const name = useSignal(cluster.rights.prefix);
    const text = useSignal(first);
    const file = useSignal(/** @type {File | null} */ (null));
    const isBusy = useSignal(false);
    const failure = useSignal('');
    const made = useSignal('');
    // The new version is listed before the rotation ends, and must not count as the previous version.
    const displayedVersion = useRef(former);
    if (!isBusy.value) displayedVersion.current = former;
    const knownNewest = useRef(former && versionsOf(former.stored, former.store.all)[0].ID);
    useUnsaved(!isBusy.value && text.value !== first ? former?.stored.Spec.Name || name.value || say(kind + '.new') : '');
    useEffect(() => void (made.value && navigate(cluster.link(kind, made.value))), [made.value]);

    /** Refuses the newest version's own content, and says once that somebody else has rotated. @param {Former['stored']} stored @param {string} data */
    async function requireNews(stored, data) {
        const [newest] = versionsOf(stored, await ask('GET', `${engineOf(cluster.scope)}/${kind}`));
        if (newest && newest.ID !== knownNewest.current) {
            knownNewest.current = newest.ID;
            former?.onOvertaken();
            throw new Error(say('secrets.overtaken', { name: newest.Spec.Name }));
        }
        if (newest?.Spec.Data === data) throw new Error(say('secrets.same', { name: newest.Spec.Name }));
    }
    async function create() {
        const content = file.value ?? new Blob([applyTextEdit(first, text.value)]);
        if (!content.size || content.size >= LIMITS[kind]) throw new Error(say('secrets.wrongSize', { size: size(content.size), limit: size(LIMITS[kind]) }));
        const data = encodeBase64(new Uint8Array(await content.arrayBuffer()));
        if (former) await requireNews(former.stored, data);
        const stack = cluster.rights.stackOf(name.value);
        const spec = former ? nextVersion(former.stored, former.store.all) : { Name: name.value, ...(stack && { Labels: { 'com.docker.stack.namespace': stack } }) };
        const { ID } = await ask('POST', `${engineOf(cluster.scope)}/${kind}/create`, { ...spec, Data: data });
        if (former) await rollOutVersion(cluster.scope, kind, { ID, CreatedAt: '', Spec: spec }, former.store);
        made.value = spec.Name;
    }
    /** @param {Event} event */
    function submit(event) {
        event.preventDefault();
        isBusy.value = true;
        create().catch((refusal) => {
            failure.value = refusal.status === 409 ? say('secrets.taken') : describeFailure(refusal);
            isBusy.value = false;
        });
    }
    return html`<form class="secret-form card" onSubmit=${submit}>
        ${former
            ? html`<${Consequences} kind=${kind} ...${displayedVersion.current} />`
            : html`<label class="field">
                  <span>${say('picture.name')}</span>
                  <input class="input" required autocomplete="off" maxlength="64" pattern=${'[A-Za-z0-9]([\\w.\\-]*[A-Za-z0-9])?'} title=${say('secrets.nameRule')} value=${name.value} onInput=${(/** @type {any} */ event) => (name.value = event.currentTarget.value)} />
              </label>`}
        <label class="field" hidden=${Boolean(file.value)}>
            <span>${say('secrets.content')}</span>
            <textarea class="input mono" rows=${kind === 'secrets' ? 4 : 14} required=${!file.value} autocomplete="off" autocapitalize="off" spellcheck=${false} value=${text.value} onInput=${(/** @type {any} */ event) => (text.value = event.currentTarget.value)} />
        </label>
        <div class="row">
            <label class="button secret-file">
                ${say('secrets.chooseFile')}
                <input class="unseen" type="file" key=${Boolean(file.value)} onChange=${(/** @type {any} */ event) => (file.value = event.currentTarget.files[0] ?? null)} />
            </label>
            ${file.value &&
            html`<span class="clip">${file.value.name} <span class="soft">${size(file.value.size)}</span></span>
                <${Button} small bare kind="quiet" icon="close" label=${say('secrets.dropFile')} onClick=${() => (file.value = null)} />`}
        </div>
        <p class="soft">${say(kind + '.contentHint')}</p>
        ${failure.value && html`<p class="notice bad" role="alert">${failure.value}</p>`}
        <footer class="row"><${Button} type="submit" kind="main" busy=${isBusy.value} label=${say(former ? 'secrets.rotate' : 'secrets.create')} /></footer>
    </form>`;
}
