// The environments of a stack's project side by side, with promotion, and the project's previews.
import './words.js';
import { useAnswer } from '../dashboard/answers.js';
import { Ago } from '../dashboard/formats.js';
import { Answered, Section } from '../dashboard/Page.js';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { attempt } from '../parts/toasts.js';
import { SiteLink, stateOf, useRoutes } from '../routes/Routes.js';
import { ReleaseHead } from '../stacks/Releases.js';
import { historyPath, renderImage, renderSource } from '../stacks/rollback.js';
import { StackMark } from '../stacks/status.js';
import { say } from '../words.js';
import { adjust } from './adjust.js';
import { findFamily } from './family.js';

/** @typedef {import('../dashboard/Dashboard.js').Cluster} Cluster */
/** @typedef {import('../stacks/Stacks.js').Stack & { routes: import('../routes/Routes.js').Route[] }} Member */

const EARLIER_RELEASES = 2;

/** Renders a stack's name as a link, its state and its sites. @param {{ cluster: Cluster, member: Member }} props */
const MemberHead = ({ cluster, member }) => html`<div class="grow">
    <div class="several"><a class="environment-name" href=${cluster.link('stacks', member.name)}>${member.name}</a><${StackMark} cluster=${cluster} name=${member.name} /></div>
    ${member.routes.map((route) => html`<div key=${route.name}><${SiteLink} route=${route} /> ${stateOf(cluster, route)}</div>`)}
</div>`;

/** @param {Cluster} cluster @param {string} source @param {string} target */
const promote = (cluster, source, target) =>
    adjust(cluster, target, { action: 'promote', name: source }, {
        title: say('environments.promoteAsk', { source, target }),
        text: say('environments.promoteWhat', { source, target }),
        action: say('environments.promote'),
        unchanged: say('environments.sameImages', { target }),
    });

/** Renders an environment's images and newest releases. @param {{ cluster: Cluster, member: Member, others: Member[] }} props */
function Environment({ cluster, member, others }) {
    const { name } = member;
    /** @type {import('../dashboard/answers.js').Answer<import('../stacks/rollback.js').History>} */
    const history = useAnswer(historyPath(cluster, name), [], 2000);
    const [newest, ...earlier] = history.value?.Releases ?? [];
    const targets = cluster.rights.deploys(name) && newest ? others.filter((other) => cluster.rights.changes(other.name, other.services.map((service) => service.name))) : [];
    const isTested = newest?.Verdict === 'succeeded';
    return html`<section class="environment card" aria-label=${name}>
        <${MemberHead} cluster=${cluster} member=${member} />
        ${history.failure && html`<p class="notice bad">${history.failure}</p>`}
        ${newest && html`<div>
            <${ReleaseHead} release=${newest} />
            ${renderSource(newest)}
            ${Object.entries(newest.Images).map(([service, image]) => html`<div class="soft" key=${service}>${service.slice(name.length + 1)} ${renderImage(image)}</div>`)}
        </div>`}
        ${earlier.slice(0, EARLIER_RELEASES).map((release) => html`<div key=${release.Number}><${ReleaseHead} release=${release} />${renderSource(release)}</div>`)}
        ${targets.length > 0 && html`<footer>
            ${!isTested && html`<p class="soft">${say('environments.untested')}</p>`}
            ${targets.map((target) => html`<${Button} key=${target.name} icon="up" disabled=${!isTested} label=${say('environments.promoteTo', { target: target.name })} onClick=${() => attempt(() => promote(cluster, name, target.name))} />`)}
        </footer>`}
    </section>`;
}

/** Renders the tab with a project's environments and previews. @param {{ cluster: Cluster, stack: { name: string } }} props */
export function Environments({ cluster, stack }) {
    const all = [...cluster.picture.services.values()];
    const previews = useAnswer(cluster.scope + '/previews', [all.length], 10_000);
    const routes = useRoutes(cluster, 5000).value?.routes ?? [];
    /** @param {Record<string, string>} expiries by the name of each preview */
    function renderFamily(expiries) {
        const members = findFamily(all, stack.name, Object.keys(expiries)).map((name) => {
            const services = all.filter((service) => service.stack === name);
            return { name, services, routes: routes.filter((route) => route.name && services.some((service) => service.name === route.service)) };
        });
        const lasting = members.filter(({ name, services }) => services.length > 0 && !Object.hasOwn(expiries, name));
        const expiring = members.filter(({ name, services }) => services.length > 0 && Object.hasOwn(expiries, name));
        return html`<div class="environments">
                ${lasting.map((member) => html`<${Environment} key=${member.name} cluster=${cluster} member=${member} others=${lasting.filter((other) => other !== member)} />`)}
            </div>
            <${Section} title=${say('environments.previews')}>
                <ul class="lines card previews" aria-label=${say('environments.previews')}>
                    ${expiring.map((member) => html`<li key=${member.name}>
                        <${MemberHead} cluster=${cluster} member=${member} />
                        ${expiries[member.name] && html`<span class="soft">${say('environments.expires')} <${Ago} at=${expiries[member.name]} /></span>`}
                    </li>`)}
                    ${!expiring.length && html`<li class="soft"><span>${say('environments.noPreviews')} <code>panal stack deploy --preview pr-7</code></span></li>`}
                </ul>
            <//>`;
    }
    return html`<${Answered} answer=${previews}>${renderFamily}<//>`;
}
