// Decides what the top of a stack's page says. The returned keys select texts in words.js.

/**
 * Returns the CSS class and the text's key for a stack's state. Only fresh data without any problem is green.
 *
 * @param {Pick<import('./rollback.js').Release, 'Verdict' | 'ReturnsTo' | 'Open' | 'Differing'> | undefined} newest the newest release
 * @param {{ isKnown: boolean, isCritical: boolean, isTroubled: boolean, isChanging: boolean, isStopped: boolean }} state
 * @returns {[kind: string, key: string]}
 */
export function statusOf(newest, { isKnown, isCritical, isTroubled, isChanging, isStopped }) {
    if (!isKnown) return ['', 'unknown'];
    const isReturn = Boolean(newest?.ReturnsTo);
    const hasFailed = newest?.Verdict === 'failed' || newest?.Verdict === 'rolled back';
    // A verdict is history once somebody has repaired the services by hand.
    if (hasFailed && (isTroubled || newest.Open)) return [isCritical || newest.Open ? 'bad' : 'warn', isReturn ? 'returnFailed' : 'failed'];
    if (newest?.Open && isReturn) return ['busy', 'returning'];
    if (isTroubled) return isCritical ? ['bad', 'down'] : ['warn', 'troubled'];
    if (newest?.Open || newest?.Verdict === 'deploying' || isChanging) return ['busy', 'changing'];
    if (isStopped) return ['', 'stopped'];
    return ['good', isReturn && newest?.Verdict === 'succeeded' && !newest.Differing?.length ? 'returned' : 'well'];
}
