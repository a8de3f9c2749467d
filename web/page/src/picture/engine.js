// What the page asks the cluster to do, by its Engine API.
import { ask, Refusal } from '../server.js';

/** Somebody else changed the same thing in between: it is read anew. */
const TRIES = 3;

/** @param {Refusal | unknown} failure */
const isOvertaken = (failure) => failure instanceof Refusal && /out of sequence/.test(failure.message);

/** @param {string} scope */
export const engineOf = (scope) => scope + '/engine';

/**
 * Reads a service or a node, changes what is wanted of it, and sends that back.
 *
 * @param {string} scope
 * @param {string} path such as `/services/web`
 * @param {(spec: any) => void} change
 * @param {string} [more] further parameters
 */
async function change(scope, path, change, more = '') {
    for (let left = TRIES - 1; ; left--) {
        const before = await ask('GET', engineOf(scope) + path);
        change(before.Spec);
        try {
            return await ask('POST', `${engineOf(scope)}${path}/update?version=${before.Version.Index}${more}`, before.Spec);
        } catch (failure) {
            if (!left || !isOvertaken(failure)) throw failure;
        }
    }
}

/** @param {string} scope @param {string} id @param {(spec: any) => void} how */
export const changeService = (scope, id, how) => change(scope, '/services/' + id, how);

/** @param {string} scope @param {string} id @param {number} replicas */
export const scale = (scope, id, replicas) =>
    change(scope, '/services/' + id, (spec) => {
        if (!spec.Mode.Replicated) throw new Refusal(400, 'only a replicated service is scaled');
        spec.Mode.Replicated.Replicas = replicas;
    });

/** @param {string} scope @param {string} id @param {string} image */
export const changeImage = (scope, id, image) => change(scope, '/services/' + id, (spec) => (spec.TaskTemplate.ContainerSpec.Image = image));

/** Replaces all tasks, as `docker service update --force` does. @param {string} scope @param {string} id */
export const restart = (scope, id) => change(scope, '/services/' + id, (spec) => (spec.TaskTemplate.ForceUpdate = (spec.TaskTemplate.ForceUpdate ?? 0) + 1));

/** @param {string} scope @param {string} id */
export const rollBack = (scope, id) => change(scope, '/services/' + id, () => {}, '&rollback=previous');

/** @param {string} scope @param {string} id */
export const removeService = (scope, id) => ask('DELETE', `${engineOf(scope)}/services/${id}`);

/** @param {string} scope @param {string} id @param {'active' | 'pause' | 'drain'} availability */
export const setAvailability = (scope, id, availability) => change(scope, '/nodes/' + id, (spec) => (spec.Availability = availability));

/** @param {string} scope @param {string} id @param {'manager' | 'worker'} role */
export const setRole = (scope, id, role) => change(scope, '/nodes/' + id, (spec) => (spec.Role = role));

/** @param {string} scope @param {string} id @param {Record<string, string>} labels */
export const setLabels = (scope, id, labels) => change(scope, '/nodes/' + id, (spec) => (spec.Labels = labels));

/** @param {string} scope @param {string} id */
export const removeNode = (scope, id) => ask('DELETE', `${engineOf(scope)}/nodes/${id}`);
