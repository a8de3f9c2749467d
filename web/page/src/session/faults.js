// What can be done to a machine to see how the cluster takes it. Each can be taken back.
import { question } from '../parts/dialogs.js';
import { attempt } from '../parts/toasts.js';
import { ask } from '../server.js';
import { say } from '../words.js';

/** In the order of the menu. @type {[FaultKind, import('../parts/Icon.js').IconName][]} */
const KINDS = [
    ['kill', 'bolt'],
    ['stop', 'power'],
    ['pause', 'pause'],
    ['unplug', 'unplug'],
    ['slow', 'slow'],
    ['lossy', 'lossy'],
    ['full', 'disk'],
];

/** Those that need a number: what is proposed, the least and the most. @type {Partial<Record<FaultKind, [number, number, number]>>} */
const VALUES = { slow: [500, 8, 1_000_000], lossy: [20, 1, 100] };

/** @param {Session} session @param {Machine} machine */
const path = (session, machine) => `/api/sessions/${session.key}/machines/${machine.name}/faults`;

/** @param {Session} session @param {Machine} machine @param {FaultKind} kind */
async function cause(session, machine, kind) {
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

/** @param {Session} session @param {Machine} machine @param {FaultKind} kind */
export const mend = (session, machine, kind) => attempt(() => ask('DELETE', `${path(session, machine)}/${kind}`));

/** The menu's items: a fault that the machine has is taken back. @param {Session} session @param {Machine} machine */
export function faultItems(session, machine) {
    const items = KINDS.map(([kind, icon]) => {
        const isThere = machine.faults.some((fault) => fault.kind === kind);
        return {
            label: say('fault.' + kind),
            hint: isThere ? say('fault.mend') : say(`fault.${kind}.what`),
            icon,
            checked: isThere,
            disabled: !isThere && machine.state !== 'running',
            onSelect: () => (isThere ? mend(session, machine, kind) : cause(session, machine, kind)),
        };
    });
    return [{ title: say('fault.title', { machine: machine.name }) }, ...items];
}

/** `slow 500 kbit/s`. @param {Fault} fault */
export const faultText = ({ kind, value }) => say(`fault.${kind}.mark`, { value: value ?? '' });
