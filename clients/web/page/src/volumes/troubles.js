// Fetches the pinned volumes.
import './words.js';
import { useAnswer } from '../dashboard/answers.js';

/** @typedef {import('../dashboard/Dashboard.js').Cluster} Cluster */
/** @typedef {import('./states.js').Volume} Volume */

/**
 * Polls the pinned volumes, because no event reports a change of a volume.
 *
 * @param {Cluster} cluster
 * @param {number} everyMs
 * @returns {import('../dashboard/answers.js').Answer<{ pins: boolean, volumes: Volume[] }>}
 */
export function useVolumes({ scope, picture }, everyMs) {
    const nodes = [...picture.nodes.values()].map((node) => node.state).join();
    return useAnswer(picture.nodes.size ? scope + '/volumes' : null, [nodes, picture.services.size], everyMs);
}
