// Debian's Firefox without a window, driven by Marionette: WebDriver's commands as `LENGTH:JSON` over TCP.
// Playwright needs a patched Firefox, and Firefox has its virtual authenticator only in Marionette, not in WebDriver BiDi.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { eventually } from './browser.mjs';

const TIMEOUT_MS = 90_000;

/** Starts a proxy that reaches only the listed hosts. @param {Record<string, string>} addresses by host name */
async function startProxy(addresses) {
    const proxy = createServer((_, response) => response.writeHead(403).end());
    proxy.on('connect', (request, client) => {
        const { hostname, port } = new URL('https://' + request.url);
        client.on('error', () => client.destroy());
        if (!Object.hasOwn(addresses, hostname)) return void client.end('HTTP/1.1 403 Forbidden\r\n\r\n');
        const server = connect(Number(port || 443), addresses[hostname], () => {
            client.write('HTTP/1.1 200 OK\r\n\r\n');
            client.pipe(server).pipe(client);
        });
        server.on('error', () => client.destroy());
        client.on('close', () => server.destroy());
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    return proxy;
}

/** Creates a profile that trusts some CAs, and has no way around the proxy. @param {number} proxyPort @param {string[]} cas in PEM */
async function createProfile(proxyPort, cas) {
    const profile = await mkdtemp(tmpdir() + '/panal-firefox-');
    const preferences = {
        'marionette.port': 0,
        'intl.accept_languages': 'en',
        'network.proxy.type': 1,
        'network.proxy.http': '127.0.0.1',
        'network.proxy.http_port': proxyPort,
        'network.proxy.ssl': '127.0.0.1',
        'network.proxy.ssl_port': proxyPort,
        'network.proxy.allow_hijacking_localhost': true,
        'network.proxy.allow_bypass': false,
        'network.proxy.failover_direct': false,
        'network.dns.forceResolve': '127.0.0.1',
        'network.dns.native_https_query': false,
        'network.trr.mode': 5,
        'network.captive-portal-service.enabled': false,
        'network.connectivity-service.enabled': false,
        // Other tests make bridges all the time, and Firefox would close its connections for each.
        'network.notify.changed': false,
        'security.webauth.webauthn_enable_softtoken': true,
        'security.webauth.webauthn_enable_usbtoken': false,
        // Marionette would turn these protections off.
        'browser.contentblocking.category': 'strict',
        'dom.disable_open_during_load': true,
    };
    await writeFile(profile + '/user.js', Object.entries(preferences).map(([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});\n`));
    execFileSync('certutil', ['-N', '--empty-password', '-d', profile]);
    for (const [at, input] of cas.entries()) execFileSync('certutil', ['-A', '-a', '-d', profile, '-n', 'ca' + at, '-t', 'C,,'], { input });
    return profile;
}

/** Splits a stream into Marionette's messages. @param {AsyncIterable<Buffer>} stream @returns {AsyncGenerator<any>} */
async function* readMessages(stream) {
    let buffer = Buffer.alloc(0);
    for await (const chunk of stream) {
        buffer = Buffer.concat([buffer, chunk]);
        for (let start; (start = buffer.indexOf(':') + 1); ) {
            const end = start + Number(buffer.subarray(0, start - 1));
            if (buffer.length < end) break;
            yield JSON.parse(String(buffer.subarray(start, end)));
            buffer = buffer.subarray(end);
        }
    }
}

/**
 * Starts Firefox with an authenticator. Its commands run one at a time.
 *
 * @param {Record<string, string>} addresses the only hosts that it reaches, by name
 * @param {string[]} cas the certificates of the CAs that it trusts besides its own
 */
export async function launchFirefox(addresses, cas) {
    const proxy = await startProxy(addresses);
    const profile = await createProfile(/** @type {import('node:net').AddressInfo} */ (proxy.address()).port, cas);
    // With this variable, Firefox crashes before it connects to any address but loopback.
    const env = { PATH: process.env.PATH, HOME: profile, MOZ_DISABLE_NONLOCAL_CONNECTIONS: '1', MOZ_CRASHREPORTER_DISABLE: '1' };
    const firefox = spawn('firefox-esr', ['--headless', '--marionette', '--no-remote', '--profile', profile], { env, stdio: 'ignore' });
    const exited = once(firefox, 'exit');
    process.on('exit', () => firefox.kill());
    const port = await eventually(() => readFile(profile + '/MarionetteActivePort', 'utf8').catch(() => ''), Boolean);
    const socket = connect(Number(port), '127.0.0.1');
    const messages = readMessages(socket);
    await messages.next();

    /** @param {string} command @param {object} parameters @returns {Promise<any>} */
    async function send(command, parameters = {}) {
        const message = JSON.stringify([0, 1, command, parameters]);
        socket.write(`${Buffer.byteLength(message)}:${message}`);
        const [, , error, result] = (await messages.next()).value ?? [1, 1, { message: 'Firefox has ended' }];
        if (error) throw new Error(`${command}: ${error.message}`);
        return result?.value ?? result;
    }
    /** Runs the body of a function in the page. @param {string} script */
    const evaluate = (script) => send('WebDriver:ExecuteScript', { script, args: [] });
    /** Waits for an element, also across navigations, and returns its id. @param {string} xpath @returns {Promise<string>} */
    async function find(xpath) {
        const end = Date.now() + TIMEOUT_MS;
        const element = await eventually(
            () => send('WebDriver:FindElement', { using: 'xpath', value: xpath }).catch(() => null),
            (found) => found || Date.now() > end,
        );
        if (!element) throw new Error(`no ${xpath} in: ${await evaluate('return location + " " + document.body.innerText')}`);
        return Object.values(element)[0];
    }

    await send('WebDriver:NewSession');
    await send('WebAuthn:AddVirtualAuthenticator', { protocol: 'ctap2_1', transport: 'internal', hasResidentKey: true, hasUserVerification: true, isUserConsenting: true, isUserVerified: true });
    return {
        evaluate,
        find,
        /** @param {string} url */
        goto: (url) => send('WebDriver:Navigate', { url }),
        /** @returns {Promise<{ name: string, secure: boolean, httpOnly: boolean, sameSite: string }[]>} */
        cookies: () => send('WebDriver:GetCookies'),
        /** Presses a button or a link by its text. @param {string} name */
        click: async (name) => send('WebDriver:ElementClick', { id: await find(`(//button[not(@disabled)] | //a)[normalize-space()="${name}"]`) }),
        /** Types a text into a field, and presses Enter. @param {string} name @param {string} text */
        submit: async (name, text) => send('WebDriver:ElementSendKeys', { id: await find(`//input[@name="${name}"]`), text: text + '\uE007' }),
        async close() {
            socket.destroy();
            firefox.kill();
            await exited;
            proxy.close().closeAllConnections();
            await rm(profile, { recursive: true, maxRetries: 10 });
        },
    };
}
