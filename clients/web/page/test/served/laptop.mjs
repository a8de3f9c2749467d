// A user's computer for `panal login`: a configuration directory in the machine `one`, where the dashboard's name resolves.
import { strict as assert } from 'node:assert';
import { eventually } from '../browser.mjs';
import { panal, runInside, swarm } from './swarm.mjs';

export const NAME = new URL(swarm.origin).host;

/** Creates a computer without any context, which has the CA of the dashboard in `ca.pem`. */
export async function createLaptop() {
    const home = (await runInside('one', `grep -q ${NAME} /etc/hosts || echo '${swarm.address} ${NAME}' >>/etc/hosts; mktemp -d`)).trim();
    /** Runs a script, and returns its output and errors, followed by `exit STATUS`. @param {string} script */
    const run = (script) => runInside('one', `cd ${home}; unset DOCKER_HOST; export DOCKER_CONFIG=${home}/docker; (${script}) 2>&1; printf "exit $?"`);
    await run(`echo '${await panal('route ca')}' >ca.pem`);
    return {
        run,
        /** Starts `panal login`, and waits for its link and code. */
        async beginLogin(options = '') {
            await run(': >output');
            const ended = run(`sh -c 'echo $$ >pid; exec env --default-signal=INT panal login --ca ca.pem ${options} ${NAME}' >output 2>&1; status=$?; cat output; exit $status`);
            const output = await eventually(() => run('cat output'), (text) => /code \S+\n|^(?!Open).+\n/.test(text));
            const [, link, code] = output.match(/(https:\S+)\n.* code (\S+)/) ?? assert.fail(output);
            return { link, code, ended };
        },
    };
}

/** Types a code into the page `/login`. @param {import('playwright-core').Page} page @param {string} code */
export async function approve(page, code) {
    await page.locator('[name=Code]').fill(code);
    await page.locator('main [type=submit]').click();
}
