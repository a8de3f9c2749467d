// The map's legend: services by stack, with colours, running tasks and image versions.
import { groupBy } from '../parts/groupBy.js';
import { html } from '../parts/html.js';
import { say } from '../words.js';
import { hueIn } from './colours.js';
import { ownStart, sharedStarts, shortName } from './names.js';
import { stacksOf, tagOf } from './scene.js';
import { conditionOf } from './states.js';

/** The number of services above which the legend becomes a separate list, even where space is short. */
const FEW = 5;

/**
 * Counts a service's tasks by image, the desired image first.
 *
 * @param {ClusterService} service
 * @param {ClusterTask[]} tasks
 */
function versions(service, tasks) {
    const counts = new Map([[service.image, 0]]);
    for (const { image } of tasks) counts.set(image, (counts.get(image) ?? 0) + 1);
    return [...counts];
}

/** Renders a button for each service, which selects the service in the map. @param {{ view: import('./view.js').View }} given */
export function Services({ view }) {
    const picture = view.found.value;
    const all = view.picture.value;
    if (!picture || !all?.services.size) return null;
    const tasks = groupBy(picture.tasks.values(), (task) => task.service);
    const chosen = view.chosen.value;

    /** @param {ClusterService} service @param {Map<string, number>} shared */
    function entry(service, shared) {
        const [kind, condition] = conditionOf(service);
        const isUsual = !kind || kind === 'good';
        const images = versions(service, tasks.get(service.id) ?? []);
        const name = shortName(service);
        const split = ownStart(name, shared.get(name) ?? 0);
        return html`<li key=${service.id}>
            <button
                type="button"
                style=${`--hue: ${hueIn(/** @type {Picture} */ (all), service.id)}`}
                aria-pressed=${String(chosen?.id === service.id)}
                title=${`${service.name} · ${service.image} · ${condition}`}
                onClick=${() => view.choose('service', service.id)}
            >
                <i class="swatch" />
                <span class="service-name"><span class="clip">${name.slice(0, split)}</span><span class="clip">${name.slice(split)}</span></span>
                <span class=${'service-count ' + (isUsual ? '' : kind)}>${service.mode.endsWith('job') ? condition : `${service.running}/${service.wanted}`}</span>
                <span class="service-more">
                    ${images.length > 1 && images.map(([image, count]) => html`<span class=${image === service.image ? '' : 'old'}>${tagOf(image)} × ${count}</span>`)}
                    ${!isUsual && !service.mode.endsWith('job') && html`<span class=${kind}>${condition}</span>`}
                </span>
            </button>
        </li>`;
    }

    const stacks = stacksOf(picture);
    return html`<div class=${'services' + (all.services.size > FEW ? ' many' : '')} role="group" aria-label=${say('picture.services')}>
        ${stacks.map(([stack, services]) => {
            const shared = sharedStarts(services.map(shortName));
            return html`<div class="services-stack" key=${stack}>
                ${(stack || stacks.length > 1) && html`<p class="clip" title=${stack}>${stack || say('picture.noStack')}</p>`}
                <ul aria-label=${stack || undefined}>${services.map((service) => entry(service, shared))}</ul>
            </div>`;
        })}
        ${!stacks.length && html`<p class="soft">${say('picture.nothingFound')}</p>`}
    </div>`;
}
