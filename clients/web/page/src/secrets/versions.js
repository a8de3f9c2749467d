// Versions of secrets and configs. Both are immutable, so new content needs a new object. Objects and specs have the Engine API's
// form.

/** @typedef {'secrets' | 'configs'} Kind */
/** @typedef {{ ID: string, CreatedAt: string, Spec: { Name: string, Labels?: Record<string, string>, Data?: string, Templating?: { Name: string }, Driver?: { Name: string } } }} Stored */

/**
 * The label with a version's base name. `panal stack deploy` sets the same label, and so reuses a version whose content matches
 * the file.
 */
const VERSION_OF = 'io.panal.version-of';
const STACK = 'com.docker.stack.namespace';
const REPOSITORY = 'io.panal.backup.to';
const LONGEST_NAME = 64;

const MEMBERS = { secrets: ['Secrets', 'SecretName', 'SecretID'], configs: ['Configs', 'ConfigName', 'ConfigID'] };

/** Returns the base name that all versions of a secret or config share. @param {Stored} stored */
export const plainName = (stored) => stored.Spec.Labels?.[VERSION_OF] || stored.Spec.Name;

/** Returns the name of an object's stack, or an empty string. @param {{ Spec: { Labels?: Record<string, string> } }} object */
export const stackOf = (object) => object.Spec.Labels?.[STACK] ?? '';

/**
 * Returns whether a driver holds the content or Panal defines the format. The page does not rotate such an object.
 *
 * @param {Stored} stored
 */
export const isManaged = ({ Spec }) => Boolean(Spec.Driver?.Name) || Object.keys(Spec.Labels ?? {}).some((label) => label.startsWith('io.panal.') && label !== VERSION_OF);

/**
 * Returns all versions of a secret or config, newest first.
 *
 * @param {Stored} stored
 * @param {Stored[]} all
 */
export const versionsOf = (stored, all) =>
    all.filter((candidate) => plainName(candidate) === plainName(stored) && stackOf(candidate) === stackOf(stored)).sort((one, other) => Date.parse(other.CreatedAt) - Date.parse(one.CreatedAt));

/**
 * Returns the next version's spec, with a free name such as `NAME_v2` and without content.
 *
 * @param {Stored} stored
 * @param {Stored[]} all
 */
export function nextVersion(stored, all) {
    const versions = versionsOf(stored, all);
    const named = (/** @type {number} */ number) => plainName(stored).slice(0, LONGEST_NAME - `_v${number}`.length) + `_v${number}`;
    let number = 1 + Math.max(1, ...versions.map((candidate) => (candidate.Spec.Labels?.[VERSION_OF] && Number(candidate.Spec.Name.match(/_v(\d{1,6})$/)?.[1])) || 0));
    while (all.some((candidate) => candidate.Spec.Name === named(number))) number++;
    return { Name: named(number), Labels: { ...stored.Spec.Labels, [VERSION_OF]: plainName(stored) }, Templating: stored.Spec.Templating };
}

/**
 * Lists a task spec's references to secrets or configs: as a file, or as the repository for a volume's backups.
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

/**
 * Returns the services that use any of the versions, each with its references.
 *
 * @param {Kind} kind
 * @param {Stored[]} versions
 * @param {any[]} services
 * @param {Stored[]} all
 */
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
 * Returns a service's progress towards the newest version. The tasks are checked too, because a spec changes before the update
 * begins.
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
