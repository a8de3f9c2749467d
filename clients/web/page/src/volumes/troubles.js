// Fetches the pinned volumes, and describes their problems.
import './words.js';
import { useAnswer } from '../dashboard/answers.js';
import { reasonOf } from '../picture/reasons.js';
import { say } from '../words.js';
import { troublesOf } from './states.js';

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

/**
 * Returns a volume's problems with translated texts and a link to the volume's page.
 *
 * @param {Cluster} cluster
 * @param {Volume} volume
 */
export const describeTroubles = (cluster, volume) =>
    troublesOf(volume, cluster.picture, Date.now()).map(({ what, kind, reason }) => ({
        key: `volume/${volume.name}/${what}`,
        kind,
        name: volume.name,
        link: cluster.link('volumes', volume.name),
        text: `${say('volumes.trouble.' + what, { node: volume.hostname, name: volume.name })} ${reasonOf(reason)}`.trim(),
    }));
