// The form for a visitor without a valid access token.
import { Button } from '../parts/Button.js';
import { html } from '../parts/html.js';
import { say } from '../words.js';

/**
 * Renders a form that accepts a token, or a link with a token, and reloads the page with the token.
 *
 * @param {{ title?: string, what?: string }} given
 */
export function NoRight({ title = say('home.noRight'), what = say('home.noRightWhat') }) {
    /** @param {SubmitEvent & { currentTarget: HTMLFormElement }} event */
    function enter(event) {
        event.preventDefault();
        const input = String(new FormData(event.currentTarget).get('token')).trim();
        const token = URL.canParse(input) ? (new URL(input).searchParams.get('token') ?? '') : input;
        location.assign('/?token=' + encodeURIComponent(token));
    }
    return html`<form class="no-right card" onSubmit=${enter}>
        <h1>${title}</h1>
        <p class="soft">${what}</p>
        <label class="field"><span>${say('home.token')}</span><input class="input mono" name="token" required autocomplete="off" /></label>
        <${Button} type="submit" kind="main" label=${say('home.enter')} />
    </form>`;
}
