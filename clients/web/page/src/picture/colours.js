// Assigns colours to services. The browser keeps the assignment, so that it is the same in each tab and after a reload.

/** Hues in degrees, ordered so that consecutive hues differ clearly. Red and orange are reserved for problems. */
const HUES = [250, 150, 300, 200, 110, 275, 175, 225];

const STORAGE_KEY = 'panal.hues';
const KEPT_MAX = 200;

/** @type {Map<string, number>} */
const assignedColours = new Map();

/** Returns a service's hue, and assigns the next hue on first use. @param {string} service its id */
export function hueOf(service) {
    const hue = assignedColours.get(service) ?? loadOrAssign(service);
    assignedColours.set(service, hue);
    return hue;
}

/** @param {string} service */
function loadOrAssign(service) {
    /** The oldest assignment comes first. @type {[string, number][]} */
    const kept = JSON.parse(localStorage.getItem(STORAGE_KEY) ?? '[]');
    const known = new Map(kept).get(service);
    if (known !== undefined) return known;
    const hue = HUES[(HUES.indexOf(kept.at(-1)?.[1] ?? NaN) + 1) % HUES.length];
    localStorage.setItem(STORAGE_KEY, JSON.stringify([...kept, [service, hue]].slice(-KEPT_MAX)));
    return hue;
}

/**
 * Returns a service's hue in the map. With more services than hues, the services of a stack share a hue.
 *
 * @param {Picture} picture
 * @param {string} service its id
 */
export const hueIn = (picture, service) => hueOf((picture.services.size > HUES.length && picture.services.get(service)?.stack) || service);
