// Classifies a pinned volume's state and problems. The returned keys select texts in words.js.

/** @typedef {{ at: string, result: 'good' | 'failed' | 'cancelled', text: string }} Outcome */
/**
 * @typedef {{
 *   name: string, stack: string, node: string, hostname: string, state: string, notice: string, size: number, createdAt: string, services: string[],
 *   moves: { atDrain: boolean, current: { kind: string, hostname: string, phase: string, done: number, total: number } | null, last: Outcome | null },
 *   backups: { repository: string, schedule: string, keep: string, isRunning: boolean, nextAt: string, dueAt: string, last: Outcome | null, lastGood: Outcome | null, lastCheck: Outcome | null, lastGoodCheck: Outcome | null },
 *   standby: { node: string, hostname: string, copiedAt: string, lossSeconds: number, intervalSeconds: number, isAutomatic: boolean, isFit: boolean, takeoverEpoch: number, trouble: string, volumes: string[], isStopPlanned: boolean } | null,
 * }} Volume
 */
/** @typedef {{ what: string, kind: 'bad' | 'warn', reason: string }} Trouble */

/** As in `panal doctor`: a backup may take an hour, and a failed move is reported for a day. */
const BACKUP_TIMEOUT_MS = 3_600_000;
const REMEMBERED_MS = 86_400_000;

const LOST = ['down', 'node removed', 'missing'];

/**
 * Returns the CSS class and the translation key of a volume's status badge.
 *
 * @param {Volume} volume
 * @returns {[kind: string, key: string]}
 */
export function stateOf({ state, moves, backups }) {
    if (moves.current) return ['busy', moves.current.kind];
    if (state === 'ready' && !backups.isRunning && backups.lastCheck?.result === 'failed') return ['warn', 'unproven'];
    if (state === 'ready') return backups.isRunning ? ['busy', 'saving'] : ['good', state];
    return [LOST.includes(state) ? 'bad' : state === 'not ready' ? 'warn' : 'busy', state];
}

/**
 * Lists the problems of a volume's node, standby, backups and moves.
 *
 * @param {Volume} volume
 * @param {Picture} picture
 * @param {number} now
 * @returns {Trouble[]} the worst first
 */
export function troublesOf({ state, node, moves, backups, standby }, picture, now) {
    const isLate = standby && Date.parse(standby.copiedAt) + 1000 * (standby.intervalSeconds + Math.max(standby.intervalSeconds, 30)) < now;
    /** @type {[holds: unknown, what: string, kind: Trouble['kind'], reason?: string][]} */
    const all = [
        [LOST.includes(state) || Boolean(standby?.takeoverEpoch), standby?.takeoverEpoch ? 'takeover' : state, 'bad'],
        [state === 'ready' && standby && !standby.isFit, 'standbyUnfit', 'warn', standby?.trouble],
        [state === 'ready' && standby?.isFit && isLate, 'standbyLate', 'warn', standby?.trouble],
        [backups.last?.result === 'failed', 'backupFailed', 'bad', backups.last?.text],
        [backups.lastCheck?.result === 'failed', 'checkFailed', 'bad'],
        [backups.last?.result !== 'failed' && Date.parse(backups.dueAt) + BACKUP_TIMEOUT_MS < now, 'backupLate', 'warn'],
        [state === 'ready' && !moves.current && picture.nodes.get(node)?.availability === 'drain', 'drained', 'warn'],
        [!moves.current && moves.last?.result === 'failed' && Date.parse(moves.last.at) + REMEMBERED_MS > now, 'moveFailed', 'warn', moves.last?.text],
    ];
    return all.filter(([holds]) => holds).map(([, what, kind, reason = '']) => ({ what, kind, reason }));
}
