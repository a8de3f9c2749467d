// Looks up the leader's condition of a stack, service, volume or route.

/**
 * @typedef {'critical' | 'warning' | 'changing' | 'well' | 'idle' | 'unknown'} Level
 * @typedef {{ level: Level, release?: 'failed' | 'returning' | 'returned' | 'return_failed', problems: string[] }} ObjectCondition
 * @typedef {{ Object: { Type: string, Name: string }, Level: Level, Release?: ObjectCondition['release'], Problems?: string[] }} Sent
 * @typedef {(type: 'stack' | 'service' | 'volume' | 'route', name: string) => ObjectCondition} Conditions
 */

/** The levels with their CSS classes, the worst first. @type {Record<Level, string>} */
export const LEVELS = { critical: 'bad', warning: 'warn', changing: 'busy', well: 'good', idle: '', unknown: '' };
const WORST_FIRST = /** @type {Level[]} */ (Object.keys(LEVELS));

/** The levels of a Docker's services, for which no leader judges. @type {Partial<Record<Condition, Level>>} */
const DOCKER_LEVELS = { crashing: 'critical', failed: 'critical', paused: 'critical', degraded: 'warning', waiting: 'warning', healthy: 'well', asleep: 'well', completed: 'well', stopped: 'idle', scheduled: 'idle' };

/** @type {ObjectCondition} */
const UNKNOWN = { level: 'unknown', problems: [] };

/** @param {ObjectCondition} condition */
export const hasProblem = ({ level }) => level === 'critical' || level === 'warning';

/** Returns a sort key that puts the worst condition first. @param {ObjectCondition} condition */
export const rankOf = ({ level }) => WORST_FIRST.indexOf(level);

/** @param {Iterable<ClusterService>} services @returns {Map<string, ObjectCondition>} */
function deriveForDocker(services) {
    /** @type {Map<string, ObjectCondition>} */
    const derived = new Map();
    for (const { name, stack, condition } of services) {
        const ofService = { level: DOCKER_LEVELS[condition] ?? 'changing', problems: [] };
        derived.set('service/' + name, ofService);
        if (rankOf(ofService) < rankOf(derived.get('stack/' + stack) ?? UNKNOWN)) derived.set('stack/' + stack, ofService);
    }
    return derived;
}

/**
 * Indexes the conditions. Each is unknown while the leader's response is missing or has failed.
 *
 * @param {{ value: { lists: boolean, conditions: Sent[] } | undefined, failure: string }} response the list of problems
 * @param {Iterable<ClusterService>} services
 * @returns {Conditions}
 */
export function indexConditions({ value, failure }, services) {
    if (!value || failure) return () => UNKNOWN;
    const known = value.lists ? new Map(value.conditions.map((sent) => [`${sent.Object.Type}/${sent.Object.Name}`, { level: sent.Level, release: sent.Release, problems: sent.Problems ?? [] }])) : deriveForDocker(services);
    return (type, name) => known.get(`${type}/${name}`) ?? UNKNOWN;
}
