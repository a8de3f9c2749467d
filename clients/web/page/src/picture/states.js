// Maps the states of tasks, nodes and services to display categories, symbols and texts.
import { addWords, say } from '../words.js';

/** @typedef {'running' | 'coming' | 'waiting' | 'bad' | 'done' | 'leaving'} Sense */

/** @type {Record<string, Sense>} */
const SENSES = {
    new: 'waiting',
    pending: 'waiting',
    running: 'running',
    complete: 'done',
    failed: 'bad',
    rejected: 'bad',
    shutdown: 'leaving',
    orphaned: 'leaving',
    remove: 'leaving',
};

/**
 * Returns a task's display category, from the actual and the desired state.
 *
 * @param {ClusterTask} task
 * @returns {Sense}
 */
export function senseOf(task) {
    const sense = SENSES[task.state] ?? 'coming';
    const isToEnd = ['shutdown', 'remove', 'orphaned'].includes(task.wanted);
    return isToEnd && sense !== 'bad' && sense !== 'done' ? 'leaving' : task.stranded ? 'waiting' : sense;
}

/**
 * The SVG path of each category, in a 12 by 12 box. The symbols differ in shape, not only in colour.
 *
 * @type {Record<Sense, string>}
 */
export const SIGNS = {
    running: 'M6 2.5a3.5 3.5 0 110 7 3.5 3.5 0 010-7z',
    coming: 'M6 2.5a3.5 3.5 0 110 7zM6 2.5a3.5 3.5 0 100 7',
    waiting: 'M6 2.5a3.5 3.5 0 110 7 3.5 3.5 0 010-7zM6 4.5V6l1.2.8',
    bad: 'M3 3l6 6M9 3L3 9',
    done: 'M2.5 6.3L5 8.8l4.5-5.3',
    leaving: 'M2.5 6h7',
};

/**
 * Returns a node's severity: `bad` if down or unreachable, `warn` if paused or drained, otherwise empty.
 *
 * @param {ClusterNode} node
 * @returns {'' | 'bad' | 'warn'}
 */
export function troubleOf(node) {
    if (node.state !== 'ready' || node.reachability === 'unreachable') return 'bad';
    return node.availability === 'active' ? '' : 'warn';
}

/** @type {Record<Condition, [kind: '' | 'good' | 'busy' | 'warn' | 'bad', en: string, es: string]>} */
const CONDITIONS = {
    healthy: ['good', 'healthy', 'sano'],
    starting: ['busy', 'starting', 'arrancando'],
    updating: ['busy', 'updating', 'actualizando'],
    paused: ['bad', 'update paused', 'actualización en pausa'],
    degraded: ['warn', 'degraded', 'degradado'],
    waiting: ['warn', 'waiting', 'en espera'],
    crashing: ['bad', 'crash loop', 'falla en bucle'],
    stopped: ['', 'stopped', 'detenido'],
    asleep: ['good', 'asleep', 'dormido'],
    running: ['busy', 'running', 'en marcha'],
    completed: ['good', 'completed', 'completado'],
    failed: ['bad', 'failed', 'fallido'],
    scheduled: ['', 'scheduled', 'programado'],
};
for (const [key, [, en, es]] of Object.entries(CONDITIONS)) addWords({ ['condition.' + key]: [en, es] });
addWords({ 'condition.down': ['down', 'caído'], 'condition.rejected': ['cannot start', 'no arranca'] });

/**
 * Returns the CSS class and text for the condition that the server reports for a service.
 *
 * @param {ClusterService} service
 * @returns {[kind: string, text: string]}
 */
export function conditionOf({ condition, update, running, mode, failures }) {
    if (condition === 'crashing' && failures?.task && failures.exit === null) return ['bad', say('condition.rejected')];
    if (condition === 'degraded' && !running && !mode.endsWith('job')) return ['bad', say('condition.down')];
    const isRollingBack = (condition === 'updating' || condition === 'paused') && update.startsWith('rollback');
    return [CONDITIONS[condition][0], say(isRollingBack ? 'picture.update.' + update : 'condition.' + condition)];
}
