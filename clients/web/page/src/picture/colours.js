// Assigns colours to services. An assignment lasts as long as the page is open.

/** Hues in degrees, ordered so that consecutive hues differ clearly. Red and orange are reserved for problems. */
const HUES = [250, 150, 300, 200, 110, 275, 175, 225];

/** @type {Map<string, number>} */
const assignedColours = new Map();

/** Returns a service's hue, and assigns the next hue on first use. @param {string} service its id */
export function hueOf(service) {
    const known = assignedColours.get(service);
    if (known !== undefined) return known;
    const hue = HUES[assignedColours.size % HUES.length];
    assignedColours.set(service, hue);
    return hue;
}

/**
 * Returns a service's hue in the map. With more services than hues, the services of a stack share a hue.
 *
 * @param {Picture} picture
 * @param {string} service its id
 */
export const hueIn = (picture, service) => hueOf((picture.services.size > HUES.length && picture.services.get(service)?.stack) || service);
