// Rules that classify nodes and services, and that find the problems of a Docker swarm. The texts for users are elsewhere.

/**
 * @typedef {{ key: string, kind: 'bad' | 'warn' } & (
 *   { what: 'quorum' | 'lastManager' } | { what: 'node', node: ClusterNode } | { what: 'service', service: ClusterService }
 * )} Trouble
 */

/** The conditions of a service that need an operator, the worst first. @type {Record<string, 'bad' | 'warn'>} */
const CONDITIONS = { crashing: 'bad', failed: 'bad', paused: 'bad', degraded: 'warn', waiting: 'warn' };
const WORST_FIRST = Object.keys(CONDITIONS);

/**
 * Returns whether a service's condition needs an operator, regardless of the leader's list of problems.
 *
 * @param {ClusterService} service
 */
export const looksTroubled = (service) => service.condition in CONDITIONS;

/** Returns a sort key that puts services in the worst condition first. @param {ClusterService} service */
export const urgencyOf = (service) => (looksTroubled(service) ? WORST_FIRST.indexOf(service.condition) : WORST_FIRST.length);

/**
 * Returns whether a node is unexpectedly down or unreachable.
 *
 * A drained worker counts as switched off on purpose. A drained manager does not, because the quorum needs its vote.
 *
 * @param {ClusterNode} node
 */
export function isMissed(node) {
    if (node.reachability === 'unreachable') return true;
    return node.state !== 'ready' && (node.availability !== 'drain' || node.role === 'manager');
}

/**
 * Derives problems from the cluster state, worst first: quorum, missing nodes, unhealthy services.
 *
 * @param {Picture} picture
 * @returns {Trouble[]}
 */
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
