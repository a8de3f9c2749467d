// The audit log of all nodes, newest first.
import './words.js';
import { useSignal } from '@preact/signals';
import { useAnswer } from '../dashboard/answers.js';
import { formatMoment } from '../dashboard/formats.js';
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

/** The filters that match any part of a field, in any case. */
const TEXT_FILTERS = ['user', 'stack', 'action', 'object'];

/** Returns the daemon's query for the form's fields. @param {URLSearchParams} fields */
function buildQuery(fields) {
    const filters = [...TEXT_FILTERS, 'result'].filter((name) => fields.get(name)).map((name) => [name, [fields.get(name)]]);
    const query = new URLSearchParams({ tail: String(LINES_MAX), partial: '1', filters: JSON.stringify(Object.fromEntries(filters)) });
    const lastSecond = Date.parse(fields.get('until') + 'T23:59:59') / 1000;
    if (lastSecond) query.set('until', String(lastSecond + 1));
    return query;
}

/** Lists a line's changed fields, without the paths that all of them share. @param {Line} line */
const describeFields = (line) => (line.Fields ?? []).map((field) => field.replace(/^(TaskTemplate\.(ContainerSpec\.)?|Rights\.(Grants\.)?)/, '')).join(', ');

/** @param {Line} line */
const renderAction = (line) => html`<code class="anywhere">${line.Action}</code> <span class="why anywhere">${line.Object.replace(/^([0-9a-f]{12})[0-9a-f]{52}$/, '$1')}</span> <span class="narrow soft anywhere">${describeFields(line)}</span>`;

/** @param {{ Lines: Line[], Problems?: string[] }} log */
function renderLog({ Lines, Problems }) {
    /** @type {import('../dashboard/Table.js').Column<Line>[]} */
    const columns = [
        { label: say('account.time'), width: '19%', cell: (line) => html`<time datetime=${line.Time}>${formatMoment(line.Time)}</time>` },
        { label: say('account.user'), width: '12%', value: (line) => line.User, cell: (line) => html`<span class="anywhere">${line.User}</span>` },
        { label: say('account.action'), width: '25%', value: (line) => `${line.Action} ${line.Object}`, cell: renderAction },
        { label: say('account.fields'), isMinor: true, value: describeFields, cell: (line) => html`<span class="anywhere">${describeFields(line)}</span>` },
        { label: say('account.from'), isMinor: true, value: (line) => [line.From, line.Method].filter(Boolean).join(' · ') },
        { label: say('account.result'), value: (line) => line.Result, cell: (line) => html`<span class=${'mark ' + (RESULTS[line.Result] ?? '')}>${say('account.result.' + (RESULTS[line.Result] ? line.Result : 'unknown'))}</span>` },
    ];
    return html`${Problems?.map((problem) => html`<div class="notice warn">${sentence(problem)}</div>`)}
        <${Table} label=${say('dashboard.section.audit')} rows=${Lines.toReversed()} columns=${columns} keyOf=${(/** @type {Line} */ line) => Lines.indexOf(line)} empty=${say('account.noLines')} />
        ${Lines.length >= LINES_MAX && html`<p class="soft">${say('account.moreLines', { count: LINES_MAX })}</p>`}`;
}

/** Renders the audit log with its filters, which the URL keeps. It is read only on request, because each read asks all nodes. */
export function Audit() {
    const fields = useSignal(new URLSearchParams(location.search));
    const log = useAnswer(`${PANAL}/audit?${buildQuery(fields.value)}`, [fields.value]);
    /** @param {SubmitEvent & { currentTarget: HTMLFormElement }} event */
    function submit(event) {
        event.preventDefault();
        fields.value = new URLSearchParams([...new FormData(event.currentTarget)].map(([name, text]) => [name, String(text).trim()]).filter(([, text]) => text));
        history.replaceState(null, '', location.pathname + (fields.value.size ? '?' + fields.value : ''));
    }
    return html`<${Page} title=${say('dashboard.section.audit')}>
        <form class="audit-filters" onSubmit=${submit}>
            ${TEXT_FILTERS.map((name) => html`<label class="field"><span>${say('account.' + name)}</span><input class="input" name=${name} defaultValue=${fields.value.get(name) ?? ''} autocomplete="off" autocapitalize="none" /></label>`)}
            <label class="field">
                <span>${say('account.result')}</span>
                <select class="input" name="result">${['', ...Object.keys(RESULTS)].map((result) => html`<option value=${result} defaultSelected=${result === fields.value.get('result')}>${say('account.result.' + (result || 'any'))}</option>`)}</select>
            </label>
            <label class="field"><span>${say('account.until')}</span><input class="input" type="date" name="until" defaultValue=${fields.value.get('until') ?? ''} /></label>
            <${Button} type="submit" icon="search" label=${say('account.show')} />
        </form>
        <${Answered} answer=${log}>${renderLog}<//>
    <//>`;
}
