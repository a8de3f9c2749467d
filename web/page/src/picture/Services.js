// The services: their colours, how many tasks run, and which versions.
import { html } from '../parts/html.js';
import { say } from '../words.js';
import { hueOf } from './colours.js';
import { servicesInOrder, tagOf } from './scene.js';
import { conditionOf } from './states.js';

/** Versions that run, the newest first. @param {ClusterService} service @param {ClusterTask[]} tasks */
function versions(service, tasks) {
    const counts = new Map([[service.image, 0]]);
    for (const { image } of tasks) counts.set(image, (counts.get(image) ?? 0) + 1);
    return [...counts];
}

/** @param {{ view: import('./view.js').View }} given */
export function Services({ view }) {
    const picture = view.picture.value;
    if (!picture?.services.size) return null;
    /** @type {Map<string, ClusterTask[]>} */
    const tasks = new Map();
    for (const task of picture.tasks.values()) tasks.set(task.service, [...(tasks.get(task.service) ?? []), task]);
    const chosen = view.chosen.value;
    return html`<ul class="services" aria-label=${say('picture.services')}>
        ${servicesInOrder(picture).map((service) => {
            const condition = service.condition === 'healthy' ? null : conditionOf(service);
            const images = versions(service, tasks.get(service.id) ?? []);
            return html`<li key=${service.id}>
                <button
                    type="button"
                    style=${`--hue: ${hueOf(service.id)}`}
                    aria-pressed=${String(chosen?.id === service.id)}
                    title=${service.image}
                    onClick=${() => view.choose('service', service.id)}
                >
                    <i class="swatch" />
                    <span class="service-name clip">${service.name}</span>
                    <span class=${'service-count ' + (condition?.[0] ?? '')}>${service.mode.endsWith('job') ? service.completed : service.running}/${service.wanted}</span>
                    <span class="service-more">
                        ${images.map(([image, count]) => html`<span class=${image === service.image ? '' : 'old'}>${tagOf(image)}${images.length > 1 && ' × ' + count}</span>`)}
                        ${condition && html`<span class=${condition[0]}>${condition[1]}</span>`}
                    </span>
                </button>
            </li>`;
        })}
    </ul>`;
}
