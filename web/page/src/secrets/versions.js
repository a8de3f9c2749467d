// Secrets and configs never change, so new content is a new version. Objects and specs are those of the Engine API.

/** @typedef {'secrets' | 'configs'} Kind */
/** @typedef {{ ID: string, CreatedAt: string, Spec: { Name: string, Labels?: Record<string, string>, Data?: string, Templating?: { Name: string }, Driver?: { Name: string } } }} Stored */

/** `panal stack deploy` marks its versions in the same way, and so takes one that has the content of its file. */
const VERSION_OF = 'io.panal.version-of';
const STACK = 'com.docker.stack.namespace';
const REPOSITORY = 'io.panal.backup.to';
const LONGEST_NAME = 64;

const MEMBERS = { secrets: ['Secrets', 'SecretName', 'SecretID'], configs: ['Configs', 'ConfigName', 'ConfigID'] };

/** @param {Stored} stored */
export const plainName = (stored) => stored.Spec.Labels?.[VERSION_OF] || stored.Spec.Name;

/** @param {{ Spec: { Labels?: Record<string, string> } }} object */
export const stackOf = (object) => object.Spec.Labels?.[STACK] ?? '';

/** A driver has the content, or Panal has given it a form of its own. @param {Stored} stored */
export const isManaged = ({ Spec }) => Boolean(Spec.Driver?.Name) || Object.keys(Spec.Labels ?? {}).some((label) => label.startsWith('io.panal.') && label !== VERSION_OF);

/** The newest first. @param {Stored} stored @param {Stored[]} all */
export const versionsOf = (stored, all) =>
    all.filter((candidate) => plainName(candidate) === plainName(stored) && stackOf(candidate) === stackOf(stored)).sort((one, other) => Date.parse(other.CreatedAt) - Date.parse(one.CreatedAt));

/** The spec of the next version, without its content. @param {Stored} stored @param {Stored[]} all */
export function nextVersion(stored, all) {
    const versions = versionsOf(stored, all);
    const named = (/** @type {number} */ number) => plainName(stored).slice(0, LONGEST_NAME - `_v${number}`.length) + `_v${number}`;
    let number = 1 + Math.max(1, ...versions.map((candidate) => (candidate.Spec.Labels?.[VERSION_OF] && Number(candidate.Spec.Name.match(/_v(\d{1,6})$/)?.[1])) || 0));
    while (all.some((candidate) => candidate.Spec.Name === named(number))) number++;
    return { Name: named(number), Labels: { ...stored.Spec.Labels, [VERSION_OF]: plainName(stored) }, Templating: stored.Spec.Templating };
}

/**
 * Where a task's spec uses secrets or configs: as a file, or as the repository for the backups of a volume.
 *
 * @param {Kind} kind
 * @param {any} template a service's `TaskTemplate`, or a task's `Spec`
 * @param {Stored[]} all
 * @returns {{ name: string, file?: string, volume?: string, change: (to: Stored) => void }[]} `change` changes the template
 */
export function usesIn(kind, template, all) {
    const [list, name, id] = MEMBERS[kind];
    /** @type {Record<string, any[] | undefined>} */
    const container = template?.ContainerSpec ?? {};
    const files = (container[list] ?? []).map((reference) => ({
        name: reference[name],
        file: reference.File?.Name,
        change: (/** @type {Stored} */ to) => void Object.assign(reference, { [name]: to.Spec.Name, [id]: to.ID }),
    }));
    const saved = kind === 'secrets' ? (container.Mounts ?? []).filter((mount) => mount.VolumeOptions?.Labels?.[REPOSITORY]) : [];
    const repositories = saved.map(({ Source, VolumeOptions: { Labels } }) => {
        const [ofStack, written] = [`${Labels[STACK]}_${Labels[REPOSITORY].trim()}`, Labels[REPOSITORY].trim()];
        return { name: all.some((candidate) => candidate.Spec.Name === ofStack) ? ofStack : written, volume: Source, change: (/** @type {Stored} */ to) => void (Labels[REPOSITORY] = to.Spec.Name) };
    });
    return [...files, ...repositories];
}

/** The services that use one of some versions, and how. @param {Kind} kind @param {Stored[]} versions @param {any[]} services @param {Stored[]} all */
export function usersOf(kind, versions, services, all) {
    return services
        .map((service) => ({
            id: /** @type {string} */ (service.ID),
            name: /** @type {string} */ (service.Spec.Name),
            stack: stackOf(service),
            isJob: Boolean(service.Spec.Mode?.ReplicatedJob || service.Spec.Mode?.GlobalJob),
            uses: usesIn(kind, service.Spec.TaskTemplate, all).filter((use) => versions.some((candidate) => candidate.Spec.Name === use.name)),
        }))
        .filter((user) => user.uses.length);
}

/**
 * How far a service has come with the newest version. Its tasks decide: a spec changes before its update begins.
 *
 * @param {string[]} desired the versions in its spec
 * @param {string[]} running those in its tasks that have not ended
 * @param {string} newest
 * @param {Pick<ClusterService, 'condition' | 'update'> | undefined} service
 * @returns {'behind' | 'rolledBack' | 'failing' | 'updating' | 'done'}
 */
export function progressOf(desired, running, newest, service) {
    if (desired.some((name) => name !== newest)) return service?.update.startsWith('rollback') ? 'rolledBack' : 'behind';
    if (service && ['paused', 'crashing', 'failed'].includes(service.condition)) return 'failing';
    return running.some((name) => name !== newest) || !service || ['updating', 'starting', 'waiting', 'degraded'].includes(service.condition) ? 'updating' : 'done';
}
