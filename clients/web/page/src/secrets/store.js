// Reads and changes the swarm's secrets or configs.
import './words.js';
import { useAnswer } from '../dashboard/answers.js';
import { describeFailure } from '../parts/refusals.js';
import { attempt } from '../parts/toasts.js';
import { changeService, engineOf } from '../picture/engine.js';
import { usersOf, usesIn, versionsOf } from './versions.js';

/** @typedef {import('../dashboard/Dashboard.js').Cluster} Cluster */
/** @typedef {import('./versions.js').Kind} Kind */
/** @typedef {import('./versions.js').Stored} Stored */
/** @typedef {{ all: Stored[], services: any[] }} Store */

/** Returns false for a config that stores a stack's compose file or setting, which the stack's page shows instead. @param {Stored} stored */
const isOwn = (stored) => !['io.panal.stack-file', 'io.panal.stack-setting'].some((label) => label in (stored.Spec.Labels ?? {}));

/**
 * Polls all secrets or configs, together with the specs of all services.
 *
 * @param {Cluster} cluster
 * @param {Kind} kind
 * @returns {import('../dashboard/answers.js').Answer<Store>}
 */
export function useStore({ scope, picture }, kind) {
    const changed = [...picture.services.values()].map((service) => service.updatedAt + service[kind]).join();
    const all = useAnswer(`${engineOf(scope)}/${kind}`, [changed], 10_000);
    const services = useAnswer(engineOf(scope) + '/services', [changed], 60_000);
    return {
        value: all.value && services.value && { all: all.value.filter(isOwn), services: services.value },
        failure: all.failure || services.failure,
        again: () => [all, services].forEach((response) => response.again()),
    };
}

/**
 * Updates every service that uses another version to this version, under the same file name.
 *
 * A rejected update is shown as a toast, and does not stop the other updates.
 *
 * @param {string} scope
 * @param {Kind} kind
 * @param {Stored} version
 * @param {Store} store
 */
export async function rollOutVersion(scope, kind, version, { all, services }) {
    const others = versionsOf(version, all).filter((candidate) => candidate.ID !== version.ID);
    /** @param {any} spec */
    function change(spec) {
        for (const use of usesIn(kind, spec.TaskTemplate, all)) {
            if (others.some((candidate) => candidate.Spec.Name === use.name)) use.change(version);
        }
    }
    for (const user of usersOf(kind, others, services, all)) {
        await attempt(() => changeService(scope, user.id, change).catch((failure) => Promise.reject(new Error(`${user.name}: ${describeFailure(failure)}`))));
    }
}
