// Asks for the volumes, and says what is wrong with them.
import './words.js';
import { useAnswer } from '../dashboard/answers.js';
import { reasonOf } from '../picture/reasons.js';
import { say } from '../words.js';
import { troublesOf } from './states.js';

/** @typedef {import('../dashboard/Dashboard.js').Cluster} Cluster */
/** @typedef {import('./states.js').Volume} Volume */

/** No event reports a volume's change. @param {Cluster} cluster @param {number} everyMs @returns {import('../dashboard/answers.js').Answer<{ pins: boolean, volumes: Volume[] }>} */
export function useVolumes({ scope, picture }, everyMs) {
    const nodes = [...picture.nodes.values()].map((node) => node.state).join();
    return useAnswer(picture.nodes.size ? scope + '/volumes' : null, [nodes, picture.services.size], everyMs);
}

/** @param {Cluster} cluster @param {Volume} volume */
export const toldTroubles = (cluster, volume) =>
    troublesOf(volume, cluster.picture, Date.now()).map(({ what, kind, reason }) => ({
        key: `volume/${volume.name}/${what}`,
        kind,
        name: volume.name,
        link: cluster.link('volumes', volume.name),
        text: `${say('volumes.trouble.' + what, { node: volume.hostname, name: volume.name })} ${reasonOf(reason)}`.trim(),
    }));
