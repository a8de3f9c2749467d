// What the swarm keeps for a stack beside its file: the switch for maintenance, variables and the values of secrets.
import './words.js';
import { useSignal } from '@preact/signals';
import { useAnswer } from '../dashboard/answers.js';
import { Answered, Section } from '../dashboard/Page.js';
import { Button } from '../parts/Button.js';
import { question } from '../parts/dialogs.js';
import { html } from '../parts/html.js';
import { describeFailure } from '../parts/refusals.js';
import { attempt, showToast } from '../parts/toasts.js';
import { nameOf, useRoutes } from '../routes/Routes.js';
import { applyTextEdit } from '../secrets/content.js';
import { Refusal } from '../server.js';
import { say } from '../words.js';
import { adjust, stackPath } from './adjust.js';

/** @typedef {import('./adjust.js').Settings} Stored */
/** @typedef {import('./adjust.js').Variable} Variable */
/**
 * @typedef {object} Props
 * @property {import('../dashboard/Dashboard.js').Cluster} cluster
 * @property {import('../stacks/Stacks.js').Stack} stack
 * @property {Stored} settings
 * @property {(action: () => Promise<boolean>) => Promise<void>} run runs an action, and reports its result
 */

/** @param {string} label @param {string} text @param {boolean} isRequired */
const renderValueField = (label, text, isRequired) => html`<label class="field">
    <span>${label}</span>
    <textarea class="input setting-value" name="value" required=${isRequired} autocomplete="off" autocapitalize="off" spellcheck=${false} defaultValue=${text} />
</label>`;

/** @param {Stored} settings @param {string} name @returns {Variable | undefined} */
const findVariable = ({ variables }, name) => (Object.hasOwn(variables, name) ? variables[name] : undefined);

/** @param {Variable} [variable] */
const describeReceivers = (variable) => variable?.services.join(', ') || say('environments.whereUsed');

/** Says what somebody else has done to a variable since the user saw `opened`. @param {Stored} opened @param {string} name */
const watchVariable = (opened, name) => (/** @type {Stored} */ now) => {
    const theirs = findVariable(now, name);
    if (JSON.stringify(theirs) === JSON.stringify(findVariable(opened, name))) return '';
    return theirs ? say('environments.changedMeanwhile', { name, value: theirs.value }) : say('environments.removedMeanwhile', { name });
};

/** Prompts for a variable, and stores it. @param {Props} props @param {string} [existing] the name of the variable to change */
async function editVariable({ cluster, stack, settings }, existing) {
    const opened = existing ? findVariable(settings, existing) : undefined;
    let typed = { name: existing ?? '', value: opened?.value ?? '', service: '' };
    let failure = '';
    for (;;) {
        const details = html`${failure && html`<p class="notice bad" role="alert">${failure}</p>`}
            ${!existing && html`<label class="field"><span>${say('picture.name')}</span>
                <input class="input" name="name" required pattern="[A-Za-z_][A-Za-z0-9_.\\-]*" title=${say('environments.nameRule')} autocomplete="off" autocapitalize="off" defaultValue=${typed.name} />
            </label>`}
            ${renderValueField(say('environments.value'), typed.value, false)}
            <label class="field"><span>${say('picture.services')}</span>
                <select class="input" name="service">
                    <option value="">${opened ? describeReceivers(opened) : say('environments.usedOrBuilt')}</option>
                    ${stack.services.map((service) => service.name.slice(stack.name.length + 1)).sort().map((name) => html`<option value=${name} selected=${name === typed.service}>${say('environments.only', { name })}</option>`)}
                </select>
            </label>`;
        const fields = await question({ title: existing ?? say('environments.newVariable'), details, action: say('stacks.review') });
        if (!fields) return false;
        typed = { ...typed, ...fields };
        const { name, service } = typed;
        const value = applyTextEdit(opened?.value ?? '', typed.value);
        if (value === opened?.value && !service) return false;
        try {
            return await adjust(cluster, stack.name, { action: 'setVariable', name, value, services: service ? [service] : [] }, {
                title: say('environments.setAsk', { name, stack: stack.name }),
                text: say('environments.setWhat'),
                action: say('environments.store'),
                unchanged: say('environments.noServiceChanges'),
                describeConflict: watchVariable(settings, name),
            });
        } catch (refusal) {
            if (!(refusal instanceof Refusal)) throw refusal;
            failure = describeFailure(refusal);
        }
    }
}

/** @param {Props} props @param {string} name */
const unsetVariable = ({ cluster, stack, settings }, name) =>
    adjust(cluster, stack.name, { action: 'unsetVariable', name }, {
        title: say('environments.unsetAsk', { name, stack: stack.name }),
        text: say('environments.unsetWhat'),
        action: say('environments.unset'),
        unchanged: say('environments.noServiceChanges'),
        describeConflict: watchVariable(settings, name),
    });

/** @param {Props} props */
function Variables(props) {
    const { settings, run } = props;
    const showsValues = useSignal(false);
    const variables = Object.entries(settings.variables);
    const actions = html`${variables.length > 0 && html`<${Button} label=${say('environments.showValues')} pressed=${showsValues.value} onClick=${() => (showsValues.value = !showsValues.value)} />`}
        <${Button} icon="add" label=${say('environments.newVariable')} onClick=${() => run(() => editVariable(props))} />`;
    return html`<${Section} title=${say('stacks.variables')} actions=${actions}>
        <ul class="lines card settings" aria-label=${say('stacks.variables')}>
            ${variables.map(([name, variable]) => html`<li key=${name}>
                <div class="grow"><b>${name}</b> <span class="soft">${describeReceivers(variable)}</span>${showsValues.value && html`<pre>${variable.value}</pre>`}</div>
                <${Button} label=${say('picture.change')} aria-label=${say('environments.changeOne', { name })} onClick=${() => run(() => editVariable(props, name))} />
                <${Button} label=${say('environments.unset')} aria-label=${say('environments.unsetOne', { name })} onClick=${() => run(() => unsetVariable(props, name))} />
            </li>`)}
            ${!variables.length && html`<li class="soft">${say('environments.noVariables')}</li>`}
        </ul>
    <//>`;
}

/** Says that somebody else has changed a secret since the user saw `opened`. @param {Stored} opened @param {string} name */
const watchSecret = (opened, name) => (/** @type {Stored} */ now) => (JSON.stringify(now.secrets[name]) === JSON.stringify(opened.secrets[name]) ? '' : say('environments.secretMeanwhile', { name }));

/** Prompts for the value of a secret, and stores it. @param {Props} props @param {string} name */
async function setSecret({ cluster, stack, settings }, name) {
    const fields = await question({ title: name, details: renderValueField(say('environments.newValue'), '', true), action: say('stacks.review') });
    if (!fields) return false;
    return adjust(cluster, stack.name, { action: 'setSecret', name, value: fields.value }, {
        title: say('environments.setAsk', { name, stack: stack.name }),
        text: say('environments.setWhat'),
        action: say('environments.store'),
        unchanged: say('environments.noServiceChanges'),
        describeConflict: watchSecret(settings, name),
    });
}

/** @param {Props} props @param {string} name */
const unsetSecret = ({ cluster, stack, settings }, name) =>
    adjust(cluster, stack.name, { action: 'unsetSecret', name }, {
        title: say('environments.unsetAsk', { name, stack: stack.name }),
        text: say('environments.unsetSecretWhat'),
        action: say('environments.unset'),
        describeConflict: watchSecret(settings, name),
    });

/** @param {Props} props */
function Secrets(props) {
    const { settings, run } = props;
    const secrets = Object.entries(settings.secrets);
    return html`<${Section} title=${say('dashboard.section.secrets')}>
        <ul class="lines card settings" aria-label=${say('dashboard.section.secrets')}>
            ${secrets.map(([name, { isStored }]) => html`<li key=${name}>
                <div class="grow"><b>${name}</b> <span class="soft">${say(isStored ? 'environments.stored' : 'environments.ofFile')}</span></div>
                <${Button} label=${say('picture.change')} aria-label=${say('environments.changeOne', { name })} onClick=${() => run(() => setSecret(props, name))} />
                ${isStored && html`<${Button} label=${say('environments.unset')} aria-label=${say('environments.unsetOne', { name })} onClick=${() => run(() => unsetSecret(props, name))} />`}
            </li>`)}
            ${!secrets.length && html`<li class="soft">${say('environments.noSecrets')}</li>`}
        </ul>
    <//>`;
}

/** @param {Props} props */
function Maintenance({ cluster, stack, settings: { maintenance }, run }) {
    const routes = useRoutes(cluster, 15_000).value?.routes.filter((route) => route.name && stack.services.some((service) => service.name === route.service)) ?? [];
    if (!routes.length && !maintenance) return null;
    const sites = [...new Set(routes.map(nameOf))].join(', ');
    const describeConflict = (/** @type {Stored} */ now) => (now.maintenance === maintenance ? '' : say(now.maintenance ? 'environments.begunMeanwhile' : 'environments.endedMeanwhile', { message: now.maintenance }));
    const begin = () =>
        adjust(cluster, stack.name, { action: 'beginMaintenance', value: maintenance }, {
            title: say('environments.beginAsk', { stack: stack.name }),
            text: say('environments.beginWhat', { sites }),
            action: say(maintenance ? 'environments.store' : 'environments.begin'),
            renderMore: ({ value = '' }) => renderValueField(say('environments.message'), value, false),
            describeConflict,
        });
    const end = () =>
        adjust(cluster, stack.name, { action: 'endMaintenance' }, {
            title: say('environments.endAsk', { stack: stack.name }),
            text: say('environments.endWhat', { sites }),
            action: say('environments.end'),
            describeConflict,
        });
    return html`<${Section} title=${say('environments.maintenance')}>
        <ul class="lines card settings maintenance">
            <li>
                <div class="grow">${maintenance ? html`<span class="mark warn">${say('routes.inMaintenance')}</span><pre>${maintenance}</pre>` : html`<span class="soft">${say('environments.open', { sites })}</span>`}</div>
                <${Button} label=${say(maintenance ? 'environments.changeMessage' : 'environments.begin')} onClick=${() => run(begin)} />
                ${maintenance && html`<${Button} kind="main" label=${say('environments.end')} onClick=${() => run(end)} />`}
            </li>
        </ul>
    <//>`;
}

/** Renders the tab with a stack's stored settings. @param {Pick<Props, 'cluster' | 'stack'>} props */
export function Settings({ cluster, stack }) {
    const response = useAnswer(stackPath(cluster, stack.name) + '/settings', [stack.services.map((service) => service.updatedAt).join()], 5000);
    /** @type {Props['run']} */
    async function run(action) {
        if (await attempt(action)) showToast(say('environments.done'), 'good');
        response.again();
    }
    const renderAll = (/** @type {Stored} */ settings) => [Maintenance, Variables, Secrets].map((Part) => html`<${Part} cluster=${cluster} stack=${stack} settings=${settings} run=${run} />`);
    return html`<${Answered} answer=${response}>${renderAll}<//>`;
}
