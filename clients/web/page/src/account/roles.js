// Converts between a user in the API and the texts of the form for rights. Only a field whose text has changed is written back.

/**
 * @typedef {{ Admin?: boolean, View?: string[], Deploy?: string[], Tasks?: number, NanoCPUs?: number, MemoryBytes?: number, Grants?: Record<string, string[]> }} UserRights
 * @typedef {{ Rights: UserRights, Key: { Fingerprint?: string, ExpiresAt?: string } }} Access
 * @typedef {Record<string, string>} FormTexts
 * @typedef {{ roles: string[], read: (access: Access) => string, write: (access: Access, text: string) => void }} FormField
 */

/** What `panal user add --link` gives without options. @type {Access} */
export const NEW_USER = { Rights: { Tasks: 100 }, Key: {} };
export const ROLES = ['viewer', 'deployer', 'admin'];
/** The words of `panal user add --grant`. */
export const FEATURES = ['templates', 'volume-labels', 'move', 'verify', 'takeover', 'build'];
/** The lists in a user's grants, by the name of their field. */
export const GRANTS = { names: 'Names', ports: 'Ports', networks: 'Networks', secrets: 'Secrets', repositories: 'Repositories', sources: 'Sources' };
const UNITS = ['', 'K', 'M', 'G', 'T'];

/** @param {UserRights} rights */
export const roleOf = (rights) => (rights.Admin ? 'admin' : rights.Deploy?.length ? 'deployer' : 'viewer');

/** @param {string} text */
const parseList = (text) => [...new Set(text.split(/[\s,]+/).filter(Boolean))];

/** Formats a size exactly, such as `1536M`; empty for no quota. */
function formatBytes(bytes = 0) {
    const power = UNITS.findLastIndex((_, step) => bytes % 1024 ** step === 0);
    return bytes ? bytes / 1024 ** power + UNITS[power] : '';
}

/** @param {string} text such as `8G` or `1.5 GiB` */
const parseBytes = (text) => Math.floor((parseFloat(text) || 0) * 1024 ** UNITS.indexOf(text.toUpperCase().match(/[KMGT]/)?.[0] ?? ''));

/** Returns the day of a time in the browser's zone, as a date field has it. @param {string} [at] */
function formatDay(at) {
    const time = new Date(at ?? '');
    return at ? new Date(time.getTime() - time.getTimezoneOffset() * 60_000).toISOString().slice(0, 10) : '';
}

/** @param {'View' | 'Deploy'} list @param {string[]} roles @returns {FormField} */
const stacksField = (list, roles) => ({ roles, read: ({ Rights }) => Rights[list]?.join(', ') ?? '', write: ({ Rights }, text) => (Rights[list] = parseList(text)) });

/** @param {string} list @returns {FormField} */
const grantField = (list) => ({
    roles: ['deployer'],
    read: ({ Rights }) => Rights.Grants?.[list]?.join(', ') ?? '',
    write: ({ Rights }, text) => (Rights.Grants = { ...Rights.Grants, [list]: parseList(text) }),
});

/** @param {string} word @returns {FormField} */
const featureField = (word) => ({
    roles: ['deployer'],
    read: ({ Rights }) => (Rights.Grants?.Features?.includes(word) ? 'on' : ''),
    write({ Rights }, text) {
        const others = Rights.Grants?.Features ?? [];
        Rights.Grants = { ...Rights.Grants, Features: FEATURES.filter((feature) => (feature === word ? text : others.includes(feature))) };
    },
});

/** The form's fields by name, each with the roles for which the form shows it. @type {Record<string, FormField>} */
export const FIELDS = {
    role: {
        roles: ROLES,
        read: ({ Rights }) => roleOf(Rights),
        write: ({ Rights }, role) => Object.assign(Rights, { Admin: role === 'admin' }, role === 'viewer' && { Deploy: [] }),
    },
    deploy: stacksField('Deploy', ['deployer']),
    view: stacksField('View', ['viewer', 'deployer']),
    ...Object.fromEntries(Object.entries(GRANTS).map(([name, list]) => [name, grantField(list)])),
    ...Object.fromEntries(FEATURES.map((word) => ['feature.' + word, featureField(word)])),
    tasks: { roles: ['deployer'], read: ({ Rights }) => String(Rights.Tasks ?? 0), write: ({ Rights }, text) => (Rights.Tasks = Number(text)) },
    cpus: { roles: ['deployer'], read: ({ Rights }) => (Rights.NanoCPUs ? String(Rights.NanoCPUs / 1e9) : ''), write: ({ Rights }, text) => (Rights.NanoCPUs = Math.round(Number(text) * 1e9)) },
    memory: { roles: ['deployer'], read: ({ Rights }) => formatBytes(Rights.MemoryBytes), write: ({ Rights }, text) => (Rights.MemoryBytes = parseBytes(text)) },
    lastDay: { roles: ROLES, read: ({ Key }) => formatDay(Key.ExpiresAt), write: ({ Key }, day) => (Key.ExpiresAt = day ? new Date(day + 'T23:59:59').toISOString() : undefined) },
};

/** Returns the text of each field. @param {Access} access @returns {FormTexts} */
export const readForm = (access) => Object.fromEntries(Object.entries(FIELDS).map(([name, field]) => [name, field.read(access)]));

/** Lists the fields whose texts differ. @param {FormTexts} one @param {FormTexts} other */
export const listChanges = (one, other) => Object.keys(FIELDS).filter((name) => one[name] !== other[name]);

/** Returns the user's rights and key with the changed fields that the form shows. @param {Access} access @param {FormTexts} texts @returns {Access} */
export function applyForm({ Rights, Key }, texts) {
    const next = structuredClone({ Rights, Key });
    for (const name of listChanges(readForm(next), texts)) {
        if (FIELDS[name].roles.includes(texts.role)) FIELDS[name].write(next, texts[name]);
    }
    return next;
}

/** Returns whether a change takes a role, stack or grant away, at which the swarm ends the user's shells. @param {UserRights} before @param {UserRights} after */
export function takesAway(before, after) {
    const lacks = (/** @type {string[]} */ previous = [], /** @type {string[]} */ next = []) => previous.some((entry) => !next.includes(entry));
    const lacksGrant = Object.entries(before.Grants ?? {}).some(([list, entries]) => lacks(entries, after.Grants?.[list]));
    return !after.Admin && (Boolean(before.Admin) || lacks(before.Deploy, after.Deploy) || lacks(before.View, after.View) || lacksGrant);
}
