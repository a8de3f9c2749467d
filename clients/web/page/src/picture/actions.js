// The action menus of nodes and services, with their prompts and confirmations.
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { attempt } from '../parts/toasts.js';
import { ask } from '../server.js';
import { say } from '../words.js';
import * as engine from './engine.js';
import { applyLabelEdit, formatLabels } from './labels.js';
import { IfDrained } from './WhatIf.js';

/** @typedef {import('../parts/Menu.js').Item} Item */

/**
 * Prompts for one value, and runs an action with the value unless the user cancels.
 *
 * @param {string} title
 * @param {{ label: string, value: string, [attribute: string]: unknown }} field
 * @param {(value: string) => Promise<unknown>} deed
 */
async function promptAndRun(title, field, deed) {
    const formValues = await question({ title, action: say('picture.change'), fields: [{ name: 'value', required: true, ...field }] });
    if (formValues) await attempt(() => deed(formValues.value));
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
 * Shows to which image and count a service would return, and rolls it back if the user confirms.
 *
 * @param {string} scope
 * @param {string} id
 * @param {string} name
 */
export async function confirmRollBack(scope, id, name) {
    const { Spec, PreviousSpec = Spec } = await ask('GET', `${engine.engineOf(scope)}/services/${id}`);
    const [from, to] = [Spec, PreviousSpec].map((spec) => [spec.TaskTemplate.ContainerSpec.Image.replace(/@sha256:(\w{8})\w+/, '@$1'), spec.Mode.Replicated?.Replicas]);
    const details = html`<ul class="consequences card">
        ${['picture.image', 'picture.replicas'].map((key, at) => to[at] !== undefined && html`<li>${say(key)}<code>${from[at] !== to[at] && `${from[at]} → `}${to[at]}</code></li>`)}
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
                promptAndRun(say('picture.scaleWhat', { name }), { label: say('picture.replicas'), value: String(service.wanted), type: 'number', min: 0, max: 10000 }, (count) =>
                    engine.scale(scope, id, Number(count)),
                ),
        },
        {
            label: say('picture.changeImage'),
            icon: 'up',
            onSelect: () => promptAndRun(say('picture.changeImageWhat', { name }), { label: say('picture.image'), value: service.image }, (image) => engine.changeImage(scope, id, image.trim())),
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
                promptAndRun(say('picture.labelsOf', { name }), { label: say('picture.labels'), value: formatLabels(node.labels), required: false, hint: say('picture.labelsHint') }, (text) =>
                    engine.changeLabels(scope, id, (current) => applyLabelEdit(current, node.labels, text)),
                ),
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
