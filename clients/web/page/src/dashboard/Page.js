// Layout components that the dashboard's pages share.
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { Menu } from '../parts/Menu.js';
import { withCode } from '../parts/refusals.js';
import { say } from '../words.js';

/**
 * Renders a page's frame: breadcrumbs, title, status badge (`mark`), actions and tabs.
 *
 * @param {{
 *   title: string, above?: [text: string, link: string][], mark?: unknown, actions?: unknown, fills?: boolean,
 *   tabs?: { label: string, link: string, isShown: boolean }[], children?: unknown,
 * }} given `above`: the breadcrumbs; `fills`: the content is as high as the window, and scrolls by itself
 */
export function Page({ title, above, mark, actions, tabs, fills, children }) {
    return html`<div class=${'page' + (fills ? ' fills' : '')}>
        <header class="page-head">
            ${above && html`<p class="page-above">${above.map(([text, link]) => html`<a href=${link}>${text}</a>`)}</p>`}
            <div class="page-title"><h1>${title}</h1>${mark}</div>
            ${actions && html`<div class="page-actions">${actions}</div>`}
        </header>
        ${tabs && html`<nav class="page-tabs" aria-label=${title}>${tabs.map((tab) => html`<a href=${tab.link} aria-current=${tab.isShown ? 'page' : undefined}>${tab.label}</a>`)}</nav>`}
        ${children}
    </div>`;
}

/**
 * Renders a titled section of a page, with an optional note and actions.
 *
 * @param {{ title: string, note?: unknown, actions?: unknown, children?: unknown }} given
 */
export function Section({ title, note, actions, children }) {
    return html`<section class="page-section">
        <header class="row"><h2>${title}</h2><span class="soft grow">${note}</span>${actions}</header>
        ${children}
    </section>`;
}

/** Renders a list of names and values, omitting empty values. @param {{ of: [name: string, value: unknown][] }} given */
export function Facts({ of }) {
    const known = of.filter(([, value]) => value && !(Array.isArray(value) && !value.length));
    return html`<dl class="page-facts card">${known.map(([name, value]) => html`<div key=${name}><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>`;
}

/** Renders a spinner as the placeholder for content that is loading. */
export const Loading = () => html`<p class="page-empty soft"><span class="spinner" /> ${say('parts.loading')}</p>`;

/**
 * Renders a message in place of a page or list that does not exist.
 *
 * @param {{ text: string, isLimited?: boolean }} given `isLimited`: the object may exist, and be hidden from this user
 */
export const Missing = ({ text, isLimited }) => html`<p class="page-empty soft">${text}${isLimited && ' ' + say('dashboard.mayBeHidden')}</p>`;

/**
 * Renders the state of a `useAnswer` request: a spinner, the response, or the error above the previous response.
 *
 * @template T
 * @param {{ answer: import('./answers.js').Answer<T>, children: (value: T) => unknown }} given
 */
export function Answered({ answer: { value, failure }, children }) {
    return html`${failure && html`<p class="notice bad" role="alert">${withCode(failure)}${value !== undefined && html`<br />${say('dashboard.earlierAnswer')}`}</p>`}
    ${value !== undefined ? children(value) : !failure && html`<${Loading} />`}`;
}

/**
 * Renders the actions for the page's object: the `first` items as buttons, the rest in a menu.
 *
 * @param {{ items: import('../parts/Menu.js').Item[], first: number }} given
 */
export function Actions({ items, first }) {
    const buttons = items.slice(0, first).flatMap((item) => (typeof item === 'object' && 'label' in item && !item.disabled ? [item] : []));
    return html`${buttons.map((item) => html`<${Button} key=${item.label} icon=${item.icon} label=${item.label} onClick=${item.onSelect} />`)}
        <${Menu} icon="more" label=${say(first ? 'dashboard.more' : 'picture.actions')} items=${items.slice(first)} />`;
}
