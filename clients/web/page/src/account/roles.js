// Converts between a user's rights in the API and the three roles that the pages show.

/** @typedef {{ Admin?: boolean, View?: string[], Deploy?: string[], Tasks?: number, Grants?: { Names?: string[] } }} UserRights */

/** The rights that `panal user add` gives without options. @type {UserRights} */
export const DEFAULT_RIGHTS = { Tasks: 100 };

/** @param {UserRights} rights */
export const roleOf = (rights) => (rights.Admin ? 'admin' : rights.Deploy?.length ? 'deployer' : 'viewer');

/** Returns the rights with the form's role and lists. Quotas and other grants stay. @param {UserRights} rights @param {FormData} form */
export function applyForm(rights, form) {
    const readList = (/** @type {string} */ field) => [...new Set(String(form.get(field) ?? '').split(/[\s,]+/).filter(Boolean))];
    const grants = form.has('names') ? { ...rights.Grants, Names: readList('names') } : rights.Grants;
    return { ...rights, Admin: form.get('role') === 'admin', View: readList('view'), Deploy: readList('deploy'), Grants: grants };
}
