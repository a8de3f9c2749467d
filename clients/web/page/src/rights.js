// Decides which actions the pages offer. Only the engine enforces permissions.

/** @typedef {{ user?: string, admin: boolean, deploy: string[], features?: string[], locked?: Record<string, string> }} Granted */
/** @typedef {ReturnType<typeof rightsOf>} Rights */

/** @type {Granted} */
export const EVERYTHING = { admin: true, deploy: [] };
/** @type {Granted} */
export const NOTHING = { admin: false, deploy: [] };

/**
 * Returns whether a stack has one of the names, or begins like one that ends with `*`.
 *
 * @param {string[]} names
 * @param {string} [stack]
 */
export const covers = (names, stack = '') => names.some((name) => (name.endsWith('*') ? stack.startsWith(name.slice(0, -1)) : name === stack));

/** Derives the pages' permission checks from a user's grants. @param {Granted} granted */
export const rightsOf = ({ admin, deploy, features = [], locked = {} }) => ({
    admin,
    /** Whether the user may deploy to at least one stack. */
    change: admin || deploy.length > 0,
    deploys: (/** @type {string | undefined} */ stack) => admin || covers(deploy, stack),
    /** Whether the user may change and enter these services of a stack. */
    changes: (/** @type {string | undefined} */ stack, /** @type {string[]} */ services) => admin || (covers(deploy, stack) && !services.some((name) => Object.hasOwn(locked, name))),
    /** Why a service of the user's stacks exceeds the user's rights; empty if it does not. */
    lockOf: (/** @type {string} */ service) => (Object.hasOwn(locked, service) ? locked[service] : ''),
    /** Whether the user has a grant, such as `takeover`. */
    has: (/** @type {string} */ feature) => admin || features.includes(feature),
    /** The deployer's own stack to which a name belongs. */
    stackOf: (/** @type {string} */ name) => deploy.toSorted().findLast((stack) => !admin && name.startsWith(stack + '_')),
    /** The suggested prefix for the names of a deployer's new objects. */
    prefix: admin || !deploy.length ? '' : `${deploy[0]}_`.replace('*_', ''),
});
