// Injects reversible faults into a machine, to show how the cluster reacts.
import { question } from '../parts/dialogs.js';
import { attempt } from '../parts/toasts.js';
import { ask } from '../server.js';
import { say } from '../words.js';

/** The kinds of fault and their icons, in menu order. @type {[FaultKind, import('../parts/Icon.js').IconName][]} */
const KINDS = [
    ['kill', 'bolt'],
    ['stop', 'power'],
    ['pause', 'pause'],
    ['unplug', 'unplug'],
    ['slow', 'slow'],
    ['lossy', 'lossy'],
    ['full', 'disk'],
];

/**
 * The default, minimum and maximum of each fault that takes a number.
 *
 * @type {Partial<Record<FaultKind, [number, number, number]>>}
 */
const VALUES = { slow: [500, 8, 1_000_000], lossy: [20, 1, 100] };

/** @param {Session} session @param {Machine} machine */
const path = (session, machine) => `/api/sessions/${session.key}/machines/${machine.name}/faults`;

/**
 * Injects a fault into a machine, after prompting for a value if the fault needs one.
 *
 * @param {Session} session
 * @param {Machine} machine
 * @param {FaultKind} kind
 */
async function injectFault(session, machine, kind) {
    const range = VALUES[kind];
    /** @type {{ kind: FaultKind, value?: number }} */
    const fault = { kind };
    if (range) {
        const [value, min, max] = range;
        const field = { name: 'value', label: say(`fault.${kind}.value`), type: 'number', value: String(value), min, max, required: true };
        const formValues = await question({ title: `${say('fault.' + kind)}: ${machine.name}`, action: say('fault.do'), fields: [field] });
        if (!formValues) return;
        fault.value = Number(formValues.value);
    }
    await attempt(() => ask('POST', path(session, machine), fault));
}

/**
 * Reverts an injected fault of a machine.
 *
 * @param {Session} session
 * @param {Machine} machine
 * @param {FaultKind} kind
 */
export const removeFault = (session, machine, kind) => attempt(() => ask('DELETE', `${path(session, machine)}/${kind}`));

/** Starts a machine that is off. @param {Session} session @param {Machine} machine */
export const switchOn = (session, machine) => attempt(() => ask('POST', `/api/sessions/${session.key}/machines/${machine.name}/start`));

/**
 * Returns the menu items that toggle each fault of a machine.
 *
 * @param {Session} session
 * @param {Machine} machine
 */
export function faultItems(session, machine) {
    const items = KINDS.map(([kind, icon]) => {
        const isThere = machine.faults.some((fault) => fault.kind === kind);
        return {
            label: say('fault.' + kind),
            hint: isThere ? say('fault.mend') : say(`fault.${kind}.what`),
            icon,
            checked: isThere,
            disabled: !isThere && machine.state !== 'running',
            onSelect: () => (isThere ? removeFault(session, machine, kind) : injectFault(session, machine, kind)),
        };
    });
    return [{ title: say('fault.title', { machine: machine.name }) }, ...items];
}

/** Formats a fault's badge, such as `slow 500 kbit/s`. @param {Fault} fault */
export const faultText = ({ kind, value }) => say(`fault.${kind}.mark`, { value: value ?? '' });
