// Puts a pinned volume's state into words. The returned keys select texts in words.js.
import { hasProblem, LEVELS } from '../dashboard/conditions.js';

/** @typedef {{ at: string, result: 'good' | 'failed' | 'cancelled', text: string, textReason?: Reason }} Outcome */
/**
 * @typedef {{
 *   name: string, stack: string, node: string, hostname: string, state: string, notice: string, noticeReason?: Reason, size: number, createdAt: string, services: string[],
 *   moves: { atDrain: boolean, current: { kind: string, hostname: string, phase: string, done: number, total: number } | null, last: Outcome | null },
 *   backups: { repository: string, schedule: string, keep: string, isRunning: boolean, nextAt: string, dueAt: string, last: Outcome | null, lastGood: Outcome | null, lastCheck: Outcome | null, lastGoodCheck: Outcome | null },
 *   standby: { node: string, hostname: string, copiedAt: string, lossSeconds: number, intervalSeconds: number, isAutomatic: boolean, isFit: boolean, takeoverEpoch: number, trouble: string, volumes: string[], isStopPlanned: boolean } | null,
 * }} Volume
 */

/**
 * Returns the CSS class and the translation key of a volume's status badge.
 *
 * @param {Volume} volume
 * @param {import('../dashboard/conditions.js').ObjectCondition} condition the leader's, which alone makes the badge green, amber or red
 * @returns {[kind: string, key: string]}
 */
export function stateOf({ state, moves, backups }, condition) {
    if (moves.current) return ['busy', moves.current.kind];
    if (state !== 'ready') return [hasProblem(condition) ? LEVELS[condition.level] : 'busy', state];
    if (backups.isRunning) return ['busy', 'saving'];
    if (hasProblem(condition)) return [LEVELS[condition.level], backups.lastCheck?.result === 'failed' ? 'unproven' : 'troubled'];
    return [LEVELS[condition.level], condition.level === 'unknown' ? 'unknown' : state];
}
