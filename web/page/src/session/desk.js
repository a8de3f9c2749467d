// What lies open in the middle of a session: terminals, and machines' files.
import { signal } from '@preact/signals';
import { kept } from '../parts/kept.js';
import { mayLeave } from '../parts/unsaved.js';

/**
 * @typedef {{ id: string, machine: string, kind: 'terminal' | 'files', number: number }} Pane `number` counts a
 *     machine's terminals from 1: people who share a session see the same ones
 * @typedef {ReturnType<typeof openDesk>} Desk
 */

/** @param {string} machine @param {Pane['kind']} kind @param {number} number @returns {Pane} */
const pane = (machine, kind, number) => ({ id: `${machine}/${kind}/${number}`, machine, kind, number });

/** @param {string} key the session's */
export function openDesk(key) {
    const panes = kept('panes.' + key, /** @type {Pane[]} */ ([]));
    const chosen = kept('pane.' + key, '');
    const layout = kept('layout', /** @type {'one' | 'grid'} */ ('one'));
    /** Whether what is typed goes to all terminals. */
    const isToAll = signal(false);
    /** Counts up when the chosen pane shall have the keyboard. */
    const focus = signal(0);
    /** @type {Map<string, import('../terminal/shell.js').Shell>} */
    const shells = new Map();
    /** @type {Map<string, ((shell: import('../terminal/shell.js').Shell) => void)[]>} */
    const awaited = new Map();

    /** A machine that is being made, whose terminal shall be shown. */
    let desired = '';
    /** Nothing was opened yet: the first machine's terminal comes by itself. */
    let isFresh = panes.peek().length === 0;

    /** @param {string} id */
    function choose(id) {
        chosen.value = id;
        focus.value = focus.peek() + 1;
    }

    /** Shows a pane, which is opened unless it is open. @param {Pane} next */
    function show(next) {
        const open = panes.peek();
        isFresh = false;
        if (!open.some((candidate) => candidate.id === next.id)) {
            // A machine's panes lie side by side.
            const after = open.findLastIndex((candidate) => candidate.machine === next.machine);
            panes.value = after < 0 ? [...open, next] : open.toSpliced(after + 1, 0, next);
        }
        choose(next.id);
    }

    return {
        panes,
        chosen,
        layout,
        isToAll,
        focus,
        choose,
        /** From the row of tabs, which keeps the keyboard when it is only passed. @param {string} id @param {boolean} isEntered */
        look(id, isEntered) {
            if (isEntered) choose(id);
            else chosen.value = id;
        },
        /** @param {string} machine */
        terminal: (machine) => show(pane(machine, 'terminal', 1)),
        /** Shows a machine's terminal once it runs. @param {string} machine */
        awaitTerminal: (machine) => void (desired = machine),
        /** @param {string} machine */
        files: (machine) => show(pane(machine, 'files', 1)),
        /** @param {string} machine */
        another(machine) {
            const taken = panes.value.filter((candidate) => candidate.machine === machine && candidate.kind === 'terminal');
            let number = 1;
            while (taken.some((candidate) => candidate.number === number)) number++;
            show(pane(machine, 'terminal', number));
        },
        /** @param {string} id */
        async close(id) {
            if (!(await mayLeave(id))) return;
            const at = panes.value.findIndex((candidate) => candidate.id === id);
            panes.value = panes.value.filter((candidate) => candidate.id !== id);
            if (chosen.value === id) choose(panes.value[Math.min(at, panes.value.length - 1)]?.id ?? '');
        },
        /** Follows the machines: what belongs to those that are gone is closed. @param {Machine[]} machines */
        follow(machines) {
            const left = panes.peek().filter((candidate) => machines.some((machine) => machine.name === candidate.machine));
            if (left.length < panes.peek().length) panes.value = left;
            if (!left.some((candidate) => candidate.id === chosen.peek())) chosen.value = left[0]?.id ?? '';
            if (!machines.length) isFresh = true;
            const first = machines.find((machine) => machine.state !== 'failed');
            const next = machines.find((machine) => machine.name === desired) ?? (isFresh ? first : undefined);
            if (next?.state !== 'running') return;
            desired = '';
            show(pane(next.name, 'terminal', 1));
        },
        /** @param {'next' | 'previous'} way */
        step(way) {
            const at = panes.value.findIndex((candidate) => candidate.id === chosen.value);
            const next = panes.value.at((at + (way === 'next' ? 1 : -1)) % panes.value.length);
            if (next) choose(next.id);
        },
        /** Types in all terminals at once, one at least for each machine, or in one again. @param {Machine[]} machines */
        toggleAll(machines) {
            isToAll.value = !isToAll.value;
            if (!isToAll.value) return;
            const before = chosen.value;
            for (const machine of machines) if (machine.state === 'running') show(pane(machine.name, 'terminal', 1));
            layout.value = 'grid';
            if (before) choose(before);
        },
        /** @param {string} id @param {import('../terminal/shell.js').Shell | null} shell */
        hold(id, shell) {
            if (!shell) return void shells.delete(id);
            shells.set(id, shell);
            awaited.get(id)?.forEach((next) => next(shell));
            awaited.delete(id);
        },
        /** What a person typed in one of them. @param {string} id @param {string} text */
        type(id, text) {
            if (isToAll.value) shells.forEach((shell) => shell.type(text));
            else shells.get(id)?.type(text);
        },
        /** @param {string} id */
        shell: (id) => shells.get(id),
        /** Where dropped files go: into the shell's directory, when it tells. @param {Pane} pane */
        directory: (pane) => shells.get(pane.id)?.directory.value || '/root',
        /**
         * Types a command into a machine's first terminal, which is shown.
         *
         * @param {string} machine
         * @param {string} text
         * @param {{ interrupt?: boolean }} [more]
         */
        async run(machine, text, more) {
            const place = pane(machine, 'terminal', 1);
            show(place);
            /** @type {import('../terminal/shell.js').Shell} */
            const shell = shells.get(place.id) ?? (await new Promise((next) => {
                awaited.set(place.id, [...(awaited.get(place.id) ?? []), next]);
            }));
            await shell.run(text, more);
        },
    };
}
