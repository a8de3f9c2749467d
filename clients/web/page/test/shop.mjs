// A shop with a route and a volume, and what its people do on a phone. The playground and the served dashboard both run these steps.
import { strict as assert } from 'node:assert';
import { eventually, handsOn, hasNoBarriers } from './browser.mjs';

/** @typedef {import('./browser.mjs').Page} Page */

export const PHONE = { width: 390, height: 844 };

/** Asserts that a page has no barriers and fits the screen's width. Saves a picture into PANAL_SHOTS, if set. @param {Page} page @param {string} name */
export async function inspect(page, name) {
    if (process.env.PANAL_SHOTS) await page.screenshot({ path: `${process.env.PANAL_SHOTS}/${name}.png` });
    await hasNoBarriers(page, name);
    assert.ok(await page.locator('main').evaluate((main) => main.scrollWidth <= main.clientWidth), name + ' is too wide');
}

/**
 * Returns the steps for one stack, whose site is `STACK.test`.
 *
 * @param {string} stack
 * @param {string} image one with busybox
 * @param {(command: string) => Promise<string>} run runs a command as root of a manager
 */
export function createShop(stack, image, run) {
    /** @param {string} command @param {string} more further services */
    const fileOf = (command, more) => `services:
  web:
    image: ${image}
    stop_signal: KILL
    command: [sh, -c, "${command}"]
    volumes: ["data:/www/data"]
    deploy:
      labels: {io.panal.https: "${stack}.test:80"}
      update_config: {monitor: 2s, failure_action: pause}
      restart_policy: {delay: 2s}
${more}
volumes:
  data:
    labels: {io.panal.backup.to: ${stack}-backups, io.panal.volume.standby: 5m}`;
    /** @param {string} message @param {string} command @param {string} [more] */
    const deploy = (message, command, more = '') => run(`panal stack deploy --detach --message '${message}' -c - ${stack} <<'END'\n${fileOf(command, more)}\nEND`);
    /** @param {string} path @param {string} content */
    const serves = (path, content) => eventually(() => run(`sleep 1; curl -sk -m 3 --connect-to ::127.0.0.1: https://${stack}.test/${path} || true`), (body) => body.trim() === content);
    /** @param {string} rows */
    async function writeOrders(rows) {
        await run(`docker exec ${stack}_web.1 sh -c 'echo ${rows} >/www/data/orders'`);
        await serves('data/orders', rows);
    }
    /** @param {Page} page @param {string} text */
    const hasStatus = (page, text) => page.locator('.stack-status').getByText(text).waitFor({ timeout: 120_000 });
    return {
        hasStatus,
        /** Deploys release 1, which works. */
        async open() {
            await run(`printf "RESTIC_REPOSITORY=/var/backups/${stack}\\nRESTIC_PASSWORD=a password\\n" | docker secret create ${stack}-backups -`);
            await deploy('Winter prices', 'seq 9999 >/www/data/stock; echo winter >/www/index.html; httpd -f -h /www');
            await serves('', 'winter');
        },
        /** Deploys release 2, whose task fails, and which adds a service. */
        break: () => deploy('Pay by card', 'echo loading the catalogue; echo error: PAYMENT_URL is not set; exit 3', `  payments: {image: ${image}, deploy: {replicas: 0}}`),
        /** Goes from the overview to the reason. @param {Page} page */
        async seeWhy(page) {
            await handsOn(page).follow('Open the stack ' + stack);
            await hasStatus(page, `The last release of ${stack} has failed`);
            await hasStatus(page, 'Pay by card');
            await page.locator('.trouble .output').getByText('error: PAYMENT_URL is not set').waitFor();
        },
        /** Returns to release 1 from the top of the stack's page. @param {Page} page */
        async rollBack(page) {
            await page.locator('.stack-status').getByRole('button', { name: 'Return to release 1' }).click();
            await page.getByRole('dialog').filter({ hasText: /Winter prices.*_web gets the settings.*_payments is removed/s }).waitFor();
            await inspect(page, 'stack-return');
            await handsOn(page).confirm('Return');
            await page.getByText('Returns to release 1').waitFor();
            await page.reload();
            await hasStatus(page, `${stack} has returned to release 1, and is well`);
            await serves('', 'winter');
        },
        /** Makes a backup from the stack's page, and then spoils the data. @param {Page} page */
        async backUpAndSpoil(page) {
            await writeOrders('three orders');
            await handsOn(page).follow(stack + '_data');
            await handsOn(page).click('Back up now');
            await page.locator('.page-facts div', { hasText: 'Last good backup' }).locator('time').waitFor();
            await writeOrders('spoilt');
        },
        /** Restores the backup from the volume's page. @param {Page} page */
        async restore(page) {
            await handsOn(page).click('Restore');
            await page.getByRole('dialog').getByText(/^Writes since .*\d\d:\d\d.* ago\) are lost/).waitFor();
            await inspect(page, 'volume-restore');
            await handsOn(page).confirm('Restore');
            await page.getByText(/^Restoring on|succeeded/).first().waitFor();
            await page.reload();
            await page.locator('.page-facts div', { hasText: /Last move or restore.*succeeded/ }).waitFor();
            await serves('data/orders', 'three orders');
        },
    };
}
