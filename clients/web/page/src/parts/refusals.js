// Puts the swarm's refusals into the reader's language, and names the page's controls in place of commands.
import './words.js';
import { Refusal } from '../server.js';
import { say } from '../words.js';
import { html } from './html.js';

/** The swarm's sentences, each with the key of its text. The named groups fill that text. @type {[RegExp, string][]} */
const SENTENCES = [
    [/^user (?<name>\S+) exists already/, 'userExists'],
    [/^user (?<name>\S+) not found$/, 'noUser'],
    [/^(the key of )?user (?<name>\S+) expired at/, 'userEnded'],
    [/^user (?<name>\S+) has no credential/, 'noCredential'],
    [/^user \S+ has made too many/, 'tooMany'],
    [/^user (?<name>\S+) cannot change or roll back service (?<service>\S+), because .*`panal user update \S+ --(?<option>[\w-]+) ?'?(?<value>[^`']*)'?`$/, 'locked'],
    [/^"(?<value>.*)" is no name of a stack/, 'badStack'],
    [/^"(?<value>.*)" is no name of a network or a secret/, 'badName'],
    [/^"(?<value>.*)" is no host name/, 'badHost'],
    [/^"(?<value>.*)" is no port/, 'badPort'],
    [/^no task fits into a quota/, 'smallQuota'],
    [/^this swarm serves no dashboard|^a user without a key needs a browser/, 'noDashboard'],
    [/^this link is for another user/, 'otherUser'],
    [/^this action needs a sign-in of the last ten minutes/, 'notRecent'],
    [/^this session has ended|^sign in first/, 'signedOut'],
    [/^this key is registered already/, 'keyExists'],
    [/^node (?<node>\S+) is down, and the snapshots of volume/, 'repositoryDown'],
];

/** The options of `panal user update` that a warning names, and the key of each one's field. @type {Record<string, string>} */
const FIELDS = { build: 'grant', 'backup-to': 'repositories', 'copy-from': 'sources' };

/** Returns a message of the swarm in the reader's language; empty if the page does not know it. @param {string} message */
export function translate(message) {
    const [pattern, key] = SENTENCES.find(([candidate]) => candidate.test(message)) ?? [];
    if (!pattern) return '';
    const { option, value, ...names } = message.match(pattern)?.groups ?? {};
    return say('parts.refusal.' + key, { ...names, value: value || option, field: option && say('account.' + (FIELDS[option] ?? option)) });
}

/** Says why an action has failed. An error that is no refusal has a text of the page. @param {unknown} failure */
export function describeFailure(failure) {
    const { message } = /** @type {Error} */ (failure);
    // That is how `fetch` reports a network failure.
    if (failure instanceof TypeError && /fetch|network|load failed/i.test(message)) return say('parts.unreachable');
    if (!(failure instanceof Refusal)) return message;
    return failure.status === 0 ? say('parts.unreachable') : translate(message) || say('parts.refused', { reason: message });
}

/** Renders a text, with the parts between backticks as code. @param {string} text */
export const withCode = (text) => text.split('`').map((part, at) => (at % 2 ? html`<code>${part}</code>` : part));
