// The action menus of nodes and services, with their prompts and confirmations.
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { attempt } from '../parts/toasts.js';
import { ask } from '../server.js';
import { say } from '../words.js';
import * as engine from './engine.js';
import { applyLabelEdit, formatLabels, hasContestedLabel } from './labels.js';
import { IfDrained } from './WhatIf.js';

/** @typedef {import('../parts/Menu.js').Item} Item */

/**
 * A part of a service's or node's spec that a dialog edits as one line.
 *
 * @typedef {object} Prompt
 * @property {string} title
 * @property {string} [text] what a change does
 * @property {{ label: string, [attribute: string]: unknown }} field
 * @property {(spec: any) => string} read
 * @property {(spec: any, line: string, opened: any) => void} write applies the user's line; `opened` is the spec that the user saw
 * @property {(spec: any, line: string, opened: any) => boolean} [isContested] whether somebody else has changed what the user has;
 *     by default any change of the line
 */

/**
 * Prompts for a part of a spec, and writes it if the user has changed it. If somebody else has too, shows that and asks again.
 *
 * @param {string} scope
 * @param {string} path such as `/services/web`
 * @param {Prompt} prompt
 */
async function promptAndChange(scope, path, { title, text, field, read, write, isContested = (spec, _, opened) => read(spec) !== read(opened) }) {
    const opened = (await ask('GET', engine.engineOf(scope) + path)).Spec;
    let [line, known] = [read(opened), opened];
    for (;;) {
        const details = known !== opened && html`<p class="notice warn anywhere" role="alert">${say('picture.overtaken', { value: read(known) })}</p>`;
        const fields = await question({ title, text, details, action: say('picture.change'), fields: [{ name: 'value', required: true, value: line, ...field }] });
        if (!fields || (known === opened && fields.value === line)) return;
        line = fields.value;
        const isWritten = await engine.change(scope, path, (spec) => {
            const isKnown = known !== opened && read(spec) === read(known);
            if (isKnown || !isContested(spec, line, opened)) return write(spec, line, opened);
            known = spec;
            return engine.UNCHANGED;
        });
        if (isWritten) return;
    }
}

/**
 * Runs an action after the user has confirmed.
 *
 * @param {string} key the action's translation key; the question's keys end with `Ask` and `What`
 * @param {string} name
 * @param {() => Promise<unknown>} deed
 * @param {unknown} [details]
 */
export async function confirmAndRun(key, name, deed, details) {
    if (await question({ title: say(key + 'Ask', { name }), text: say(key + 'What', { name }), details, action: say(key), danger: true })) await attempt(deed);
}

/**
 * Shows to which image and count a service would return, and what else would change, and rolls it back if the user confirms.
 *
 * @param {string} scope
 * @param {string} id
 * @param {string} name
 */
export async function confirmRollBack(scope, id, name) {
    const { Spec, PreviousSpec = Spec } = await ask('GET', `${engine.engineOf(scope)}/services/${id}`);
    const [from, to] = [Spec, PreviousSpec].map((spec) => [spec.TaskTemplate.ContainerSpec.Image.replace(/@sha256:(\w{8})\w+/, '@$1'), spec.Mode.Replicated?.Replicas]);
    const [now, before] = [Spec, PreviousSpec].map(({ TaskTemplate: { ContainerSpec, ...task }, ...service }) => ({ ...service, ...task, ...ContainerSpec, Labels: [service.Labels, ContainerSpec.Labels] }));
    const others = Object.keys({ ...now, ...before }).filter((key) => !['Image', 'Mode'].includes(key) && JSON.stringify(now[key]) !== JSON.stringify(before[key]));
    const details = html`<ul class="consequences card">
        ${['picture.image', 'picture.replicas'].map((key, at) => to[at] !== undefined && html`<li>${say(key)}<code>${from[at] !== to[at] && `${from[at]} → `}${to[at]}</code></li>`)}
        ${others.length > 0 && html`<li>${say('picture.alsoReturns')}<code>${others.join(', ')}</code></li>`}
    </ul>`;
    await confirmAndRun('picture.rollBack', name, () => engine.rollBack(scope, id), details);
}

/**
 * Returns a service's menu items: scale, change the image, restart, roll back and remove.
 *
 * @param {string} scope
 * @param {ClusterService} service
 * @returns {Item[]}
 */
export function buildServiceMenu(scope, service) {
    const { id, name, canRollBack } = service;
    return [
        {
            label: say('picture.scale'),
            icon: 'grid',
            disabled: service.mode !== 'replicated' || Boolean(service.scalesByLoad),
            onSelect: () =>
                attempt(() => promptAndChange(scope, '/services/' + id, {
                    title: say('picture.scaleWhat', { name }),
                    text: say('picture.scaleEffect'),
                    field: { label: say('picture.replicas'), type: 'number', min: 0, max: 10000 },
                    read: (spec) => String(spec.Mode.Replicated.Replicas),
                    write: (spec, count) => void (spec.Mode.Replicated.Replicas = Number(count)),
                })),
        },
        {
            label: say('picture.changeImage'),
            icon: 'up',
            onSelect: () =>
                attempt(() => promptAndChange(scope, '/services/' + id, {
                    title: say('picture.changeImageWhat', { name }),
                    text: say('picture.changeImageEffect'),
                    field: { label: say('picture.image') },
                    // A digest would override a new tag.
                    read: (spec) => spec.TaskTemplate.ContainerSpec.Image.replace(/(:[^/@]+)@.*/, '$1'),
                    write: (spec, image) => void (spec.TaskTemplate.ContainerSpec.Image = image.trim()),
                })),
        },
        { label: say('picture.restart'), icon: 'again', onSelect: () => confirmAndRun('picture.restart', name, () => engine.restart(scope, id)) },
        {
            label: say('picture.rollBack'),
            icon: 'back',
            disabled: !canRollBack,
            hint: canRollBack ? undefined : say('picture.rollBackWhen'),
            onSelect: () => attempt(() => confirmRollBack(scope, id, name)),
        },
        'line',
        {
            label: say('picture.remove'),
            icon: 'bin',
            danger: true,
            onSelect: () => confirmAndRun('picture.removeService', name, () => engine.removeService(scope, id)),
        },
    ];
}

/**
 * Returns a node's menu items: availability, role, labels and removal.
 *
 * @param {string} scope
 * @param {ClusterNode} node
 * @returns {Item[]}
 */
export function buildNodeMenu(scope, node) {
    const { id, name } = node;
    /** @param {'active' | 'pause' | 'drain'} to @param {import('../parts/Icon.js').IconName} icon @returns {Item} */
    const availability = (to, icon) => ({
        label: say('picture.do.' + to),
        icon,
        disabled: node.availability === to,
        onSelect() {
            const deed = () => engine.setAvailability(scope, id, to);
            return to === 'drain' ? confirmAndRun('picture.drain', name, deed, html`<${IfDrained} scope=${scope} id=${id} />`) : attempt(deed);
        },
    });
    const isManager = node.role === 'manager';
    return [
        availability('active', 'play'),
        availability('pause', 'pause'),
        availability('drain', 'download'),
        'line',
        {
            label: say(isManager ? 'picture.demote' : 'picture.promote'),
            icon: 'crown',
            onSelect: () => (isManager ? confirmAndRun('picture.demote', name, () => engine.setRole(scope, id, 'worker')) : attempt(() => engine.setRole(scope, id, 'manager'))),
        },
        {
            label: say('picture.labels'),
            icon: 'text',
            onSelect: () =>
                attempt(() => promptAndChange(scope, '/nodes/' + id, {
                    title: say('picture.labelsOf', { name }),
                    field: { label: say('picture.labels'), required: false, hint: say('picture.labelsHint') },
                    read: (spec) => formatLabels(spec.Labels ?? {}),
                    write: (spec, line, opened) => void (spec.Labels = applyLabelEdit(spec.Labels ?? {}, opened.Labels ?? {}, line)),
                    isContested: (spec, line, opened) => hasContestedLabel(spec.Labels ?? {}, opened.Labels ?? {}, line),
                })),
        },
        'line',
        {
            label: say('picture.remove'),
            icon: 'bin',
            danger: true,
            disabled: node.state === 'ready',
            hint: node.state === 'ready' ? say('picture.removeNodeWhen') : undefined,
            onSelect: () => confirmAndRun('picture.removeNode', name, () => engine.removeNode(scope, id)),
        },
    ];
}
