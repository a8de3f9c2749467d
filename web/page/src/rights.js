// What the pages offer. The engine decides what is allowed.

/** @typedef {{ user?: string, admin: boolean, deploy: string[] }} Granted */
/** @typedef {ReturnType<typeof rightsOf>} Rights */

/** @type {Granted} */
export const EVERYTHING = { admin: true, deploy: [] };
/** @type {Granted} */
export const NOTHING = { admin: false, deploy: [] };

/** @param {Granted} granted */
export const rightsOf = ({ admin, deploy }) => ({
    admin,
    /** In any stack. */
    change: admin || deploy.length > 0,
    deploys: (/** @type {string | undefined} */ stack) => admin || deploy.includes(stack ?? ''),
    /** The deployer's own stack to which a name belongs. */
    stackOf: (/** @type {string} */ name) => deploy.toSorted().findLast((stack) => !admin && name.startsWith(stack + '_')),
    /** How a deployer's new names begin. */
    prefix: admin || !deploy.length ? '' : deploy[0] + '_',
});
