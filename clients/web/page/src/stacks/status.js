// Puts a stack's condition into words.
import './words.js';
import { hasProblem, LEVELS } from '../dashboard/conditions.js';
import { html } from '../parts/html.js';
import { say } from '../words.js';

/** @typedef {import('../dashboard/Dashboard.js').Cluster} Cluster */

const SENTENCES = { critical: 'down', warning: 'troubled', changing: 'changing', well: 'well', idle: 'stopped', unknown: 'unknown', failed: 'failed', returning: 'returning', returned: 'returned', return_failed: 'returnFailed' };

/**
 * Returns the CSS class, and the key of the sentence at the top of a stack's page.
 *
 * @param {import('../dashboard/conditions.js').ObjectCondition} condition
 * @returns {[kind: string, key: string]}
 */
export const statusOf = ({ level, release }) => [release === 'returning' ? 'busy' : release?.endsWith('failed') && level !== 'critical' ? 'warn' : LEVELS[level], SENTENCES[release ?? level]];

/**
 * Returns the CSS class and text of a stack's status badge.
 *
 * @param {Cluster} cluster
 * @param {string} name
 * @returns {[kind: string, text: string]}
 */
export function markOfStack({ conditions, isTroubled, picture }, name) {
    const condition = conditions('stack', name);
    const services = [...picture.services.values()].filter(({ stack }) => stack === name);
    const troubled = services.filter(isTroubled).length;
    const [kind] = statusOf(condition);
    return [kind, hasProblem(condition) && troubled ? say('stacks.troubled', { troubled, all: services.length }) : say('stacks.level.' + condition.level)];
}

/** Renders a stack's status badge. @param {{ cluster: Cluster, name: string }} props */
export function StackMark({ cluster, name }) {
    const [kind, text] = markOfStack(cluster, name);
    return html`<span class=${'mark ' + kind}>${text}</span>`;
}
