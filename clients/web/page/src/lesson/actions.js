// Parses the `{{...}}` annotations of a lesson's code, in the syntax of Killercoda, of the older Katacoda, and of Panal.

/**
 * @typedef {{ kind: 'none' | 'copy' }
 *     | { kind: 'exec', machine: string, interrupt: boolean }
 *     | { kind: 'fault' | 'mend', fault: string, machine: string }} Action `machine`: a name, `HOST2` and so on, or
 *     empty for the session's first
 */

/**
 * Parses an annotation such as `exec HOST2 interrupt`. Code without an annotation can be copied.
 *
 * @param {string | undefined} words the text between the braces; undefined when there are none
 * @returns {Action}
 */
export function parseAction(words) {
    if (words === undefined) return { kind: 'copy' };
    const [verb = '', ...more] = words.trim().split(/\s+/);
    const name = verb.toLowerCase();
    if ((name === 'fault' || name === 'mend') && more.length === 2) return { kind: name, fault: more[0], machine: more[1] };
    if (name === 'copy' || name === 'open') return { kind: 'copy' };
    if (name !== 'exec' && name !== 'execute') return { kind: 'none' };
    // Katacoda's T2 is a second terminal of the same machine.
    const machine = more.find((word) => !/^(interrupt|on|T\d|no-newline|ctrl-seq)$/i.test(word)) ?? '';
    return { kind: 'exec', machine, interrupt: more.includes('interrupt') };
}

/**
 * Resolves `HOST2` to the second machine's name, and an empty name to the first machine's. If no machine is called
 * `manager2`, that is the second manager; workers are alike. Other names stay unchanged.
 *
 * @param {string} name
 * @param {Machine[]} machines
 * @returns {string}
 */
export function machineOf(name, machines) {
    const host = name.match(/^HOST0?(\d)$/i);
    const role = name.match(/^(manager|worker)(\d+)$/);
    if (role && !machines.some((machine) => machine.name === name)) return machines.filter((machine) => machine.role === role[1])[Number(role[2]) - 1]?.name ?? name;
    if (name && !host) return name;
    return machines[host ? Number(host[1]) - 1 : 0]?.name ?? '';
}

/** Puts the session's machines in place of the lesson's, as the server does in scripts. @param {string} text @param {Record<string, string>} [choices] */
export const renameMachines = (text, choices = {}) => text.replace(/\b(manager|worker)[1-9]\d?\b/g, (name) => choices[name] ?? name);

/** Matches a placeholder for a command's output on a machine: `{{TOKEN = manager1: docker swarm join-token -q worker}}`. */
const ANSWER = /\{\{\s*(\w+)\s*=\s*([A-Za-z0-9-]+)\s*:\s*(.+?)\s*\}\}/g;

/**
 * Splits a command into literal text and placeholders for the output of other commands.
 *
 * @param {string} text
 * @returns {(string | { name: string, machine: string, command: string })[]}
 */
export function splitAtPlaceholders(text) {
    const all = [];
    let at = 0;
    for (const match of text.matchAll(ANSWER)) {
        if (match.index > at) all.push(text.slice(at, match.index));
        all.push({ name: match[1], machine: match[2], command: match[3] });
        at = match.index + match[0].length;
    }
    return at < text.length ? [...all, text.slice(at)] : all;
}
