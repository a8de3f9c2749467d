// Each service has a colour of its own, as long as the page is open.

/** Hues in degrees, far from each other in the order in which they are given. Red and orange are left to trouble. */
const HUES = [250, 150, 300, 200, 110, 275, 175, 225];

/** @type {Map<string, number>} */
const assignedColours = new Map();

/** @param {string} service its id */
export function hueOf(service) {
    const known = assignedColours.get(service);
    if (known !== undefined) return known;
    const hue = HUES[assignedColours.size % HUES.length];
    assignedColours.set(service, hue);
    return hue;
}

/** Where there are more services than colours, those of a stack share one. @param {Picture} picture @param {string} service its id */
export const hueIn = (picture, service) => hueOf((picture.services.size > HUES.length && picture.services.get(service)?.stack) || service);
