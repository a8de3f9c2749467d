// The map's network view: services in a row, above a line for each network with a dot for each attached service.
import { html } from '../parts/html.js';
import { say } from '../words.js';
import { hueIn } from './colours.js';
import { fit } from './fit.js';
import { sharedStarts, shortName } from './names.js';
import { stacksOf } from './scene.js';

const STEP = 112;
const LEFT = 132;
const TOP = 80;
const LINE = 40;

/**
 * Returns the other services that share a network with a service.
 *
 * @param {ClusterService[]} services
 * @param {ClusterService} one
 */
export function peersOf(services, one) {
    return services.filter((peer) => peer !== one && peer.networks.some((id) => one.networks.includes(id)));
}

/** @param {Picture} picture @param {ClusterService[]} services */
function usedNetworks(picture, services) {
    const used = new Set(services.flatMap((service) => service.networks));
    return [...picture.networks.values()].filter((network) => used.has(network.id)).sort((a, b) => a.name.localeCompare(b.name));
}

/** @param {ClusterService} service */
const portsOf = (service) => service.ports.filter((port) => port.published).map((port) => port.published + ' → ' + port.target).join(', ');

/** Renders a network diagram for each stack. @param {{ view: import('./view.js').View }} given */
export function Networks({ view }) {
    const picture = view.found.value;
    if (!picture) return null;
    const stacks = stacksOf(picture);
    if (!stacks.length) return html`<p class="picture-empty soft">${say('picture.noServices')}</p>`;
    return html`<div class="networks" tabindex="0" role="group" aria-label=${say('picture.networks')}>
        ${stacks.map(
            ([stack, services]) => html`<div key=${stack}>
                ${(stack || stacks.length > 1) && html`<p class="networks-stack">${stack || say('picture.noStack')}</p>`}
                <${Wires} view=${view} picture=${view.picture.value} services=${services} />
            </div>`,
        )}
        ${[...picture.services.values()].every((service) => !service.networks.length) && html`<p class="soft">${say('picture.noNetworks')}</p>`}
    </div>`;
}

/**
 * Draws the services of one stack and their networks.
 *
 * @param {{ view: import('./view.js').View, picture: Picture, services: ClusterService[] }} given
 */
function Wires({ view, picture, services }) {
    const all = [...picture.services.values()];
    const networks = usedNetworks(picture, services);
    const chosen = picture.services.get(view.service.value);
    const near = new Set(chosen ? [chosen, ...peersOf(all, chosen)] : services);
    const shared = sharedStarts([...services.map(shortName), ...networks.map((network) => network.name)]);
    const width = LEFT + services.length * STEP;
    const isOn = (/** @type {string} */ id) => !chosen || chosen.networks.includes(id);
    const yOf = new Map(networks.map((network, at) => [network.id, TOP + 24 + at * LINE]));

    /** @param {ClusterService} service @param {number} at */
    function serviceOf(service, at) {
        const peers = peersOf(all, service).map((peer) => peer.name).join(', ');
        const places = service.networks.flatMap((id) => yOf.get(id) ?? []);
        const middle = (STEP - 12) / 2;
        return html`<g
            key=${service.id}
            class=${`joined ${near.has(service) ? '' : 'dim'} ${service === chosen ? 'chosen' : ''} ${service.condition === 'crashing' ? 'troubled' : ''}`}
            style=${`--hue: ${hueIn(picture, service.id)}; transform: translateX(${LEFT + at * STEP}px)`}
            onClick=${() => view.choose('service', service.id)}
            onKeyDown=${(/** @type {KeyboardEvent} */ event) => event.key === 'Enter' && view.choose('service', service.id)}
        >
            ${places.length > 0 && html`<path class="stem" d=${`M${middle} 80V${Math.max(...places)}`} />`}
            ${portsOf(service) && html`<path class="door" d=${`M${middle} 22v16m-4-5l4 5 4-5`} /><text aria-hidden="true" class="ports" x=${middle} y="16">${fit(portsOf(service), STEP - 12, 'small')}</text>`}
            <rect
                role="button"
                tabindex="0"
                aria-label=${service.name + ', ' + (peers ? say('picture.talksTo', { peers }) : say('picture.alone'))}
                y="42" width=${STEP - 12} height="40" rx="6" />
            <text aria-hidden="true" x=${middle} y="59">${fit(shortName(service), STEP - 24, 'box', { shared: shared.get(shortName(service)) })}</text>
            <text aria-hidden="true" class="count" x=${middle} y="74">${service.running + '/' + service.wanted}</text>
            ${places.map((y) => html`<circle cx=${middle} cy=${y} r="5" />`)}
        </g>`;
    }

    // Without published ports, the room for them is left out.
    const top = services.some(portsOf) ? 0 : 36;
    const height = TOP + 8 + networks.length * LINE - top;
    return html`<svg width=${width} height=${height} viewBox=${`0 ${top} ${width} ${height}`}>
        ${networks.map((network) => {
            const y = yOf.get(network.id) ?? 0;
            return html`<g key=${network.id} class=${`wire ${isOn(network.id) ? '' : 'dim'}`}>
                <path d=${`M0 ${y}H${width}`} />
                <text class="name" x="0" y=${y - 6}>${fit(network.name, LEFT - 12, 'name', { shared: shared.get(network.name) })}</text>
                <text x="0" y=${y + 15}>${fit(network.subnet, LEFT - 12, 'small')}</text>
            </g>`;
        })}
        ${services.map(serviceOf)}
    </svg>`;
}
