// The state of a session's open panes (the desk): terminals and file browsers.
import { signal } from '@preact/signals';
import { createStoredSignal } from '../parts/kept.js';
import { mayLeave } from '../parts/unsaved.js';

/**
 * @typedef {{ id: string, machine: string, kind: 'terminal' | 'files', number: number }} Pane `number` counts a
 *     machine's terminals from 1: people who share a session see the same ones
 * @typedef {ReturnType<typeof openDesk>} Desk
 */

/** @param {string} machine @param {Pane['kind']} kind @param {number} number @returns {Pane} */
const pane = (machine, kind, number) => ({ id: `${machine}/${kind}/${number}`, machine, kind, number });

/** Creates the state of a session's panes, restored from local storage. @param {string} key the session's key */
export function openDesk(key) {
    const lastNumbers = createStoredSignal(`terminals.${key}`, /** @type {Record<string, number>} */ ({}));
    const panes = createStoredSignal('panes.' + key, /** @type {Pane[]} */ ([]));
    const chosen = createStoredSignal('pane.' + key, '');
    const layout = createStoredSignal('layout', /** @type {'one' | 'grid'} */ ('one'));
    /** Whether keyboard input is broadcast to all terminals. */
    const isToAll = signal(false);
    /** Replaced to request the keyboard focus for the selected pane. `isAsked`: the user has opened a terminal to type in it. */
    const focus = signal(/** @type {{ isAsked: boolean } | null} */ (null));
    /** @type {Map<string, import('../terminal/shell.js').Shell>} */
    const shells = new Map();
    /** @type {Map<string, ((shell: import('../terminal/shell.js').Shell) => void)[]>} */
    const awaited = new Map();

    /** The name of a machine being created, whose terminal opens once the machine runs. */
    let desired = '';
    /** Whether no pane has been opened yet, so that the first machine's terminal opens automatically. */
    let isFresh = panes.peek().length === 0;

    /** @param {string} id */
    function choose(id, isAsked = false) {
        chosen.value = id;
        focus.value = { isAsked };
    }

    /** Selects a pane, and opens the pane first if necessary. @param {Pane} next */
    function show(next, isAsked = false) {
        const open = panes.peek();
        isFresh = false;
        if (!open.some((candidate) => candidate.id === next.id)) {
            // A machine's panes lie side by side.
            const after = open.findLastIndex((candidate) => candidate.machine === next.machine);
            panes.value = after < 0 ? [...open, next] : open.toSpliced(after + 1, 0, next);
        }
        choose(next.id, isAsked);
    }

    return {
        panes,
        chosen,
        layout,
        isToAll,
        focus,
        choose,
        /**
         * Selects a pane from the tab bar. The focus moves to the pane only if `isEntered`, so that arrow keys stay in the tab
         * bar.
         *
         * @param {string} id
         * @param {boolean} isEntered
         */
        look(id, isEntered) {
            if (isEntered) choose(id);
            else chosen.value = id;
        },
        /** @param {string} machine */
        terminal: (machine) => show(pane(machine, 'terminal', 1), true),
        /** Shows a machine's terminal once it runs. @param {string} machine */
        awaitTerminal: (machine) => void (desired = machine),
        /** @param {string} machine */
        files: (machine) => show(pane(machine, 'files', 1)),
        /** Opens a new shell on a machine. That of a closed tab runs on, so its number stays taken. @param {string} machine */
        another(machine) {
            const taken = panes.value.filter((candidate) => candidate.machine === machine).map(({ number }) => number);
            const number = 1 + Math.max(1, lastNumbers.value[machine] ?? 0, ...taken);
            lastNumbers.value = { ...lastNumbers.value, [machine]: number };
            show(pane(machine, 'terminal', number), true);
        },
        /** @param {string} id */
        async close(id) {
            if (!(await mayLeave(id))) return;
            const at = panes.value.findIndex((candidate) => candidate.id === id);
            panes.value = panes.value.filter((candidate) => candidate.id !== id);
            if (chosen.value === id) choose(panes.value[Math.min(at, panes.value.length - 1)]?.id ?? '');
        },
        /**
         * Reconciles the panes with the machines: closes the panes of removed machines, and opens an awaited terminal.
         *
         * @param {Machine[]} machines
         */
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
        /**
         * Toggles the broadcast of input to all terminals. Enabling the broadcast opens a terminal on each running machine.
         *
         * @param {Machine[]} machines
         */
        toggleAll(machines) {
            isToAll.value = !isToAll.value;
            if (!isToAll.value) return;
            const before = chosen.value;
            for (const machine of machines) if (machine.state === 'running') show(pane(machine.name, 'terminal', 1));
            layout.value = 'grid';
            if (before) choose(before);
        },
        /**
         * Registers a pane's shell, or unregisters the shell if null.
         *
         * @param {string} id
         * @param {import('../terminal/shell.js').Shell | null} shell
         */
        hold(id, shell) {
            if (!shell) return void shells.delete(id);
            shells.set(id, shell);
            awaited.get(id)?.forEach((next) => next(shell));
            awaited.delete(id);
        },
        /**
         * Sends keyboard input to a pane's shell, or to all shells during a broadcast.
         *
         * @param {string} id
         * @param {string} text
         */
        type(id, text) {
            if (isToAll.value) shells.forEach((shell) => shell.type(text));
            else shells.get(id)?.type(text);
        },
        /** @param {string} id */
        shell: (id) => shells.get(id),
        /**
         * Returns the target of dropped files: the shell's working directory if reported, otherwise `/root`.
         *
         * @param {Pane} pane
         */
        directory: (pane) => shells.get(pane.id)?.directory.value || '/root',
        /**
         * Types a command into a machine's first terminal, which is shown. Resolves to whether the command was typed.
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
            return shell.run(text, more);
        },
    };
}
