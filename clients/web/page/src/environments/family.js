// Finds the environments and previews of a stack. The swarm records no project, so the names and the services decide.
import { groupBy } from '../parts/groupBy.js';

/**
 * Returns the names of the stacks of one project, this stack's among them, in order.
 *
 * They are called `PROJECT` or `PROJECT-…`, and each has a service that this stack has too. The longest such project counts.
 *
 * @param {Iterable<{ name: string, stack: string }>} services those of all stacks
 * @param {string} stack
 * @param {string[]} [previews] the stacks that are previews; `notes-pr` is not the project of `notes-pr-7` and `notes-pr-8`
 */
export function findFamily(services, stack, previews = []) {
    const byStack = groupBy([...services].filter((service) => service.stack), (service) => service.stack);
    const listShortNames = (/** @type {string} */ name) => (byStack.get(name) ?? []).map((service) => service.name.slice(name.length + 1));
    const shortNames = listShortNames(stack);
    const alike = [...byStack.keys()].filter((name) => listShortNames(name).some((service) => shortNames.includes(service))).sort(new Intl.Collator('en', { numeric: true }).compare);
    const parts = stack.split('-');
    const families = parts
        .map((_, dropped) => parts.slice(0, parts.length - dropped).join('-'))
        .map((project) => alike.filter((name) => name === project || name.startsWith(project + '-')))
        .filter((family) => family.length > 1);
    return families.find((family) => family.some((name) => !previews.includes(name))) ?? families[0] ?? [stack];
}
