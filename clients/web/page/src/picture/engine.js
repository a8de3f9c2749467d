// Changes services and nodes through the Docker Engine API.
import { ask, Refusal } from '../server.js';
import { hasKind } from './reasons.js';

/** Limits the attempts of an update that conflicts with concurrent updates. */
const TRIES = 3;

/** What the callback of `change` returns in order to send no update. */
export const UNCHANGED = Symbol('unchanged');

/** @param {Refusal | unknown} failure */
export const isVersionConflict = (failure) => failure instanceof Refusal && hasKind(failure.reason, 'OUT_OF_SEQUENCE');

/** Returns the path prefix of the Engine API of a session or cluster. @param {string} scope */
export const engineOf = (scope) => scope + '/engine';

/**
 * Reads a service or node, modifies the spec, and posts the update. Retries on a version conflict.
 *
 * @param {string} scope
 * @param {string} path such as `/services/web`
 * @param {(spec: any) => unknown} change
 * @param {string} [more] further parameters
 * @returns {Promise<boolean>} whether it has sent the update
 */
export async function change(scope, path, change, more = '') {
    for (let left = TRIES - 1; ; left--) {
        const before = await ask('GET', engineOf(scope) + path);
        if (change(before.Spec) === UNCHANGED) return false;
        try {
            await ask('POST', `${engineOf(scope)}${path}/update?version=${before.Version.Index}${more}`, before.Spec);
            return true;
        } catch (failure) {
            if (!left || !isVersionConflict(failure)) throw failure;
        }
    }
}

/**
 * Updates a service with a callback that modifies the current spec in place.
 *
 * @param {string} scope
 * @param {string} id
 * @param {(spec: any) => void} how
 */
export const changeService = (scope, id, how) => change(scope, '/services/' + id, how);

/** Replaces all tasks, as `docker service update --force` does. @param {string} scope @param {string} id */
export const restart = (scope, id) => change(scope, '/services/' + id, (spec) => (spec.TaskTemplate.ForceUpdate = (spec.TaskTemplate.ForceUpdate ?? 0) + 1));

/**
 * Rolls a service back to the previous spec.
 *
 * @param {string} scope
 * @param {string} id
 */
export const rollBack = (scope, id) => change(scope, '/services/' + id, () => {}, '&rollback=previous');

/**
 * Removes a service, like `docker service rm`.
 *
 * @param {string} scope
 * @param {string} id
 */
export const removeService = (scope, id) => ask('DELETE', `${engineOf(scope)}/services/${id}`);

/**
 * Activates, pauses or drains a node.
 *
 * @param {string} scope
 * @param {string} id
 * @param {'active' | 'pause' | 'drain'} availability
 */
export const setAvailability = (scope, id, availability) => change(scope, '/nodes/' + id, (spec) => (spec.Availability = availability));

/**
 * Promotes or demotes a node.
 *
 * @param {string} scope
 * @param {string} id
 * @param {'manager' | 'worker'} role
 */
export const setRole = (scope, id, role) => change(scope, '/nodes/' + id, (spec) => (spec.Role = role));

/**
 * Removes a node from the swarm, without force.
 *
 * @param {string} scope
 * @param {string} id
 */
export const removeNode = (scope, id) => ask('DELETE', `${engineOf(scope)}/nodes/${id}`);
