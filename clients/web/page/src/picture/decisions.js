// Reads the leader's decisions, which the managers keep, and puts them into words.
import { useAnswer } from '../dashboard/answers.js';
import { localize } from '../words.js';
import { reasonOf, translate } from './reasons.js';

const POLL_INTERVAL_MS = 5000;

/**
 * One event of `GET /panal/events`.
 *
 * @typedef {object} Decision
 * @property {string} Time
 * @property {number} Count
 * @property {'info' | 'warning'} Level
 * @property {{ Type: string, Name: string }} Object
 * @property {string} Action
 * @property {Record<string, string>} Details
 * @property {string} Reason
 * @property {Reason} Why
 * @property {Reason} ErrorReason
 */

/** An action of a later release stays in English. @type {Record<string, string>} */
const SPANISH_ACTIONS = {
    down: 'caído',
    back: 'de vuelta',
    moved: 'traslado',
    scaled: 'escalado',
    rebalancing: 'reequilibrio',
    'tasks replaced': 'tareas sustituidas',
    'rolled back': 'revertido',
    'update paused': 'actualización en pausa',
    'rollback paused': 'reversión en pausa',
    'files left behind': 'archivos dejados atrás',
    'failed over': 'conmutación por error',
    'failover undone': 'conmutación deshecha',
    'failover postponed': 'conmutación aplazada',
};

/** The keys of a decision's details. @type {Record<string, string>} */
const SPANISH_KEYS = { by: 'por', from: 'de', to: 'a', node: 'nodo', release: 'versión', tasks: 'tareas', path: 'ruta', volume: 'volumen', loss: 'pérdida' };

/** The details whose values are words, and not names. @type {Record<string, Record<string, string>>} */
const SPANISH_VALUES = { by: { leader: 'líder', user: 'usuario' }, loss: { none: 'ninguna' } };

/** @param {[key: string, detail: string]} entry */
const formatDetail = ([key, detail]) => localize({ en: `${key}=${detail}`, es: `${SPANISH_KEYS[key] ?? key}=${SPANISH_VALUES[key]?.[detail] ?? detail}` });

/**
 * Returns the decisions of the last week, oldest first.
 *
 * @param {string} scope @param {Picture | null} picture @param {string} [stack] selects the decisions about one stack
 * @returns {import('../dashboard/answers.js').Answer<Decision[]>}
 */
export const useDecisions = (scope, picture, stack = '') => useAnswer(picture?.reachable && picture.nodes.size ? `${scope}/decisions?stack=${encodeURIComponent(stack)}` : null, [], POLL_INTERVAL_MS);

/** Formats a decision's action in the user's language, with the number of repetitions. @param {Decision} decision */
export const formatAction = ({ Action, Count }) => localize({ en: Action, es: SPANISH_ACTIONS[Action] }) + (Count > 1 ? ' ×' + Count : '');

/** Formats the reason, the task's error and the details. @param {Decision} decision */
export function formatCause(decision) {
    const details = Object.entries(decision.Details).map(formatDetail);
    const reason = translate(decision.Reason, decision.Why);
    return [reason, reasonOf(decision.ErrorReason), details.join(' ')].filter(Boolean).join(' · ');
}

/** Converts a decision to a mark of the map's time line. @param {Decision} decision @returns {ClusterEvent} */
export function toEvent(decision) {
    const text = `${decision.Object.Name} ${formatAction(decision)}: ${formatCause(decision)}`;
    return { at: decision.Time, kind: 'decision', subject: decision.Object.Name, text: { en: text, es: text } };
}
