// The audit log of all nodes, newest first.
import './words.js';
import { useSignal } from '@preact/signals';
import { useAnswer } from '../dashboard/answers.js';
import { Ago } from '../dashboard/formats.js';
import { Answered, Page } from '../dashboard/Page.js';
import { Table } from '../dashboard/Table.js';
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { sentence } from '../parts/sentence.js';
import { say } from '../words.js';
import { PANAL } from './session.js';

/** @typedef {{ Time: string, Node: string, User: string, From: string, Method?: string, Action: string, Object: string, Fields?: string[], Result: string }} Line */

const LINES_MAX = 500;
/** The colour of each result. @type {Record<string, string>} */
const RESULTS = { ok: 'good', denied: 'bad', failed: 'warn' };

/** @param {FormData} form */
function buildQuery(form) {
    const filters = ['user', 'stack', 'action', 'result'].map((name) => [name, String(form.get(name)).trim()]).filter(([, text]) => text);
    const query = new URLSearchParams({ filters: JSON.stringify(Object.fromEntries(filters.map(([name, text]) => [name, [text]]))) });
    if (form.get('until')) query.set('until', String(Date.parse(form.get('until') + 'T23:59:59') / 1000 + 1));
    return '&' + query;
}

/** @param {{ Lines: Line[], Problems?: string[] }} log */
function renderLog({ Lines, Problems }) {
    /** @type {import('../dashboard/Table.js').Column<Line>[]} */
    const columns = [
        { label: say('account.time'), cell: (line) => html`<${Ago} at=${line.Time} />` },
        { label: say('account.user'), value: (line) => line.User },
        { label: say('account.action'), value: (line) => `${line.Action} ${line.Object}`, cell: (line) => html`<code>${line.Action}</code> <span class="why anywhere">${line.Object.replace(/^([0-9a-f]{12})[0-9a-f]{52}$/, '$1')}</span>` },
        { label: say('account.fields'), isMinor: true, value: (line) => (line.Fields ?? []).join(', ').replace(/TaskTemplate\.(ContainerSpec\.)?/g, '') },
        { label: say('account.from'), isMinor: true, value: (line) => [line.From, line.Method].filter(Boolean).join(' · ') },
        { label: say('account.result'), value: (line) => line.Result, cell: (line) => html`<span class=${'mark ' + (RESULTS[line.Result] ?? '')}>${say('account.result.' + (RESULTS[line.Result] ? line.Result : 'unknown'))}</span>` },
    ];
    return html`${Problems?.map((problem) => html`<div class="notice warn">${sentence(problem)}</div>`)}
        <${Table} label=${say('dashboard.section.audit')} rows=${Lines.toReversed()} columns=${columns} keyOf=${(/** @type {Line} */ line) => Lines.indexOf(line)} empty=${say('account.noLines')} />
        ${Lines.length >= LINES_MAX && html`<p class="soft">${say('account.moreLines', { count: LINES_MAX })}</p>`}`;
}

/** Renders the audit log with its filters. It is read only on request, because each read asks all nodes. */
export function Audit() {
    const search = useSignal({ query: '' });
    const log = useAnswer(`${PANAL}/audit?tail=${LINES_MAX}${search.value.query}`, [search.value]);
    /** @param {SubmitEvent & { currentTarget: HTMLFormElement }} event */
    function submit(event) {
        event.preventDefault();
        search.value = { query: buildQuery(new FormData(event.currentTarget)) };
    }
    return html`<${Page} title=${say('dashboard.section.audit')}>
        <form class="audit-filters" onSubmit=${submit}>
            ${['user', 'stack', 'action'].map((name) => html`<label class="field"><span>${say('account.' + name)}</span><input class="input" name=${name} autocomplete="off" autocapitalize="none" /></label>`)}
            <label class="field">
                <span>${say('account.result')}</span>
                <select class="input" name="result">${['', ...Object.keys(RESULTS)].map((result) => html`<option value=${result}>${say('account.result.' + (result || 'any'))}</option>`)}</select>
            </label>
            <label class="field"><span>${say('account.until')}</span><input class="input" type="date" name="until" /></label>
            <${Button} type="submit" icon="search" label=${say('account.show')} />
        </form>
        <${Answered} answer=${log}>${renderLog}<//>
    <//>`;
}
