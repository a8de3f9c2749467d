// What is wrong with a swarm of Docker, the worst first, and the marks of nodes and services. It decides, and has no words.

/**
 * @typedef {{ key: string, kind: 'bad' | 'warn' } & (
 *   { what: 'quorum' | 'lastManager' } | { what: 'node', node: ClusterNode } | { what: 'service', service: ClusterService }
 * )} Trouble
 */

/** The conditions of a service that need an operator, the worst first. @type {Record<string, 'bad' | 'warn'>} */
const CONDITIONS = { crashing: 'bad', failed: 'bad', paused: 'bad', degraded: 'warn', waiting: 'warn' };
const WORST_FIRST = Object.keys(CONDITIONS);

/** @param {ClusterService} service */
export const looksTroubled = (service) => service.condition in CONDITIONS;

/**
 * Whether a service needs an operator: the leader's word, if it has a list.
 *
 * @param {{ lists: boolean, problems: { type: string, object: string }[] } | undefined} list
 * @returns {(service: ClusterService) => boolean}
 */
export function troubledBy(list) {
    const listed = new Set(list?.problems.filter(({ type }) => type === 'service' || type === 'route').map(({ object }) => object));
    return list?.lists ? (service) => listed.has(service.id) : looksTroubled;
}

/** A route's problem has the id of its service. @param {{ problems: { severity: string, object: string }[] } | undefined} list @param {ClusterService} service */
export const isCritical = (list, service) => Boolean(list?.problems.some(({ severity, object }) => object === service.id && severity === 'critical'));

/** Sorts services that need an operator before all others. @param {ClusterService} service */
export const urgencyOf = (service) => (looksTroubled(service) ? WORST_FIRST.indexOf(service.condition) : WORST_FIRST.length);

/** A drained node is switched off on purpose, unless the managers need its vote. @param {ClusterNode} node */
export function isMissed(node) {
    if (node.reachability === 'unreachable') return true;
    return node.state !== 'ready' && (node.availability !== 'drain' || node.role === 'manager');
}

/** @param {Picture} picture @returns {Trouble[]} */
export function troublesOf(picture) {
    const nodes = [...picture.nodes.values()];
    const managers = nodes.filter((node) => node.role === 'manager');
    const there = managers.filter((node) => !isMissed(node)).length;
    const spare = there - (Math.floor(managers.length / 2) + 1);
    /** @type {Trouble[]} */
    const found = [];
    if (managers.length && spare < 0) found.push({ key: 'quorum', kind: 'bad', what: 'quorum' });
    if (there < managers.length && spare === 0) found.push({ key: 'quorum', kind: 'bad', what: 'lastManager' });
    for (const node of nodes.filter(isMissed)) found.push({ key: node.id, kind: 'bad', what: 'node', node });
    const services = [...picture.services.values()].filter(looksTroubled).sort((one, other) => urgencyOf(one) - urgencyOf(other) || one.name.localeCompare(other.name));
    for (const service of services) found.push({ key: service.id, kind: CONDITIONS[service.condition], what: 'service', service });
    return found;
}
