// Is both the client and the application behind Traefik and a route, and prints a line for each difference:
// EXCHANGE # CLIENT # FIELD # WITH TRAEFIK # WITH THE ROUTE
const { once } = require('events');
const exchanges = require('./exchanges.js');
const TRAEFIK = { host: '127.0.0.2', port: 8443 };
const ROUTE = { host: '127.0.0.1', port: 443 };
const TLS = { servername: 'a.test', rejectUnauthorized: false, secureContext: require('tls').createSecureContext() };
const splitHeader = (line) => line.match(/^([^:]*): *(.*)$/s).slice(1);
const abbreviate = (text) => (text.length > 60 ? `${text.length} bytes ${require('crypto').createHash('md5').update(text).digest('hex')}` : text);

// Reads messages of HTTP/1.1 without the normalisation of a library. Throws if the connection ends within one.
class Reader {
    text = '';
    constructor(socket) {
        socket.setEncoding('latin1').setNoDelay().on('error', () => {});
        socket.on('data', (data) => ((this.text += data), this.wake?.()));
        socket.on('close', () => ((this.isClosed = true), this.wake?.()));
    }
    async waitFor(condition) {
        while (!condition()) {
            if (this.isClosed) throw new Error('closed');
            await new Promise((wake) => (this.wake = wake));
        }
    }
    async take(count) {
        await this.waitFor(() => this.text.length >= count);
        const taken = this.text.slice(0, count);
        this.text = this.text.slice(count);
        return taken;
    }
    async readLine() {
        await this.waitFor(() => this.text.includes('\r\n'));
        return (await this.take(this.text.indexOf('\r\n') + 2)).slice(0, -2);
    }
    async readHeaders() {
        const headers = [];
        for (let line; (line = await this.readLine()); ) headers.push(splitHeader(line));
        return headers;
    }
    async readMessage(isHead) {
        const message = { line: await this.readLine(), headers: await this.readHeaders(), body: '', trailers: [] };
        const find = (desired) => message.headers.find(([name]) => name.toLowerCase() === desired)?.[1];
        if (isHead || /^HTTP\S+ (1..|204|304)/.test(message.line)) return message;
        if (find('transfer-encoding')) {
            for (let size; (size = parseInt(await this.readLine(), 16)); await this.readLine()) message.body += await this.take(size);
            message.trailers = await this.readHeaders();
        } else if (find('content-length')) {
            message.body = await this.take(Number(find('content-length')));
        } else if (message.line.startsWith('HTTP')) {
            await this.waitFor(() => this.isClosed);
            message.body = this.text;
        }
        return message;
    }
}

// The one exchange that is under way, and what the two ends have seen of it.
let current, observed;

function record(side, { headers, body, trailers }) {
    observed[`${side} body`] = body;
    for (const [name, value] of trailers) observed[`${side} trailer ${name.toLowerCase()}`] = value;
    for (const [name, value] of headers) {
        const field = `${side} header ${name.toLowerCase()}`;
        observed[field] = field in observed ? `${observed[field]}\n${value}` : value;
        observed[`${side} name ${name.toLowerCase()}`] = name;
    }
}

async function serve(socket) {
    const reader = new Reader(socket);
    for (let isKept = false, isChallenged = false; ; isKept = true) {
        const request = await reader.readMessage();
        if (current.usesNtlm && request.line.includes('/first')) {
            isChallenged = true;
            socket.write('HTTP/1.1 401 Unauthorized\r\nWWW-Authenticate: NTLM TlRM\r\nContent-Length: 0\r\n\r\n');
            continue;
        }
        if (current.usesNtlm) observed.authenticated = isChallenged;
        if (/^GET \/(first|auth) /.test(request.line)) {
            const token = request.line.includes('auth') ? 't'.repeat(current.token) : '';
            socket.write(`HTTP/1.1 200 OK\r\nAuthorization: ${token}\r\nContent-Length: 0\r\n\r\n`);
            continue;
        }
        if (isKept && current.closesKept) return socket.destroy();
        if (++observed.deliveries === 1) record('request', request);
        observed['request line'] = request.line;
        socket.write(current.response ?? 'HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n', 'latin1');
        if (current.closes) return socket.end();
    }
}

async function sendHttp1(socket, { method, path, host, headers, body, rawBody, version = '1.1' }, isKept) {
    const reader = new Reader(socket);
    // The handshake of NTLM has two challenges.
    for (let earlier = current.usesNtlm ? 2 : Number(isKept); earlier > 0; earlier--) {
        socket.write(`GET /first HTTP/1.1\r\nHost: a.test\r\n${current.usesNtlm ? 'Authorization: NTLM TlRM\r\n' : ''}\r\n`);
        await reader.readMessage();
    }
    socket.write([`${method} ${path} HTTP/${version}`, `Host: ${host}`, ...headers, '', rawBody ?? body ?? ''].join('\r\n'), 'latin1');
    let response;
    while (/ 10[023] /.test((response = await reader.readMessage(method === 'HEAD')).line)) observed.hints ||= response.line.includes('103');
    observed.status = response.line.slice(9, 12);
    observed.reason = response.line.slice(13);
    record('response', response);
}

async function sendHttp2(socket, { method, path, host, headers, body }) {
    const session = require('http2').connect('https://a.test', { createConnection: () => socket, maxHeaderListPairs: 999 }).on('error', () => {});
    const fields = { ':method': method, ':path': path, ':authority': host };
    for (const [name, value] of headers.map(splitHeader)) (fields[name.toLowerCase()] ??= []).push(value);
    const stream = session.request(fields, { endStream: !body }).setEncoding('latin1').on('error', () => {});
    const response = { headers: [], body: '', trailers: [] };
    stream.on('headers', (interim) => (observed.hints ||= interim[':status'] === 103));
    stream.on('response', ({ ':status': status, ...others }) => ((observed.status = String(status)), (response.headers = Object.entries(others))));
    stream.on('data', (data) => (response.body += data)).on('trailers', (trailers) => (response.trailers = Object.entries(trailers)));
    if (body) stream.end(body, 'latin1');
    await new Promise((done) => stream.on('end', done).on('close', done));
    record('response', response);
    session.destroy();
}

async function observe(proxy, client, exchange) {
    current = { method: 'GET', path: '/', host: 'a.test', headers: [], ...exchange };
    if ('body' in current) current.headers = [...current.headers, `Content-Length: ${current.body.length}`];
    observed = { status: 'none', deliveries: 0, hints: false };
    const socket = require('tls').connect({ ...proxy, ...TLS, ALPNProtocols: [client === 'h2' ? 'h2' : 'http/1.1'] });
    await once(socket, 'secureConnect');
    const timer = setTimeout(() => process.exit(console.log(`${exchange.name} hangs: ${client}, port ${proxy.port}`)), 30000);
    await (client === 'h2' ? sendHttp2(socket, current) : sendHttp1(socket, current, client === 'kept')).catch((error) => {
        if (error.message !== 'closed') throw error;
    });
    clearTimeout(timer);
    socket.destroy();
    return observed;
}

// Returns the fields that are worth comparing: none that only follow from another difference, or from a proxy's error page.
function selectFields(traefik, route) {
    if (traefik.status !== route.status) return ['status'];
    if (!route.deliveries || route.status === '502') return ['deliveries'];
    return Object.keys({ ...traefik, ...route }).filter((field) => !field.includes(' name ') || (field in traefik && field in route));
}

async function compare() {
    let count = 0;
    for (const exchange of exchanges) {
        for (const client of exchange.clients ?? (exchange.http1 ? ['new', 'kept'] : ['new', 'kept', 'h2'])) {
            const traefik = await observe(TRAEFIK, client, exchange);
            const route = await observe(ROUTE, client, exchange);
            const report = (field, ...values) => {
                const [one, other] = values.map((value) => JSON.stringify(abbreviate(String(value ?? '-'))).slice(1, -1));
                if (one !== other) console.log([exchange.name, client, field, one, other].join(' # '));
            };
            for (const field of selectFields(traefik, route)) report(field, traefik[field], route[field]);
            for (const [field, value] of Object.entries(exchange.expected ?? {})) report(`expected ${field}`, value, route[field]);
            count++;
        }
    }
    process.stdout.write(`compared ${count} exchanges\n`, () => process.exit());
}

require('net').createServer((socket) => serve(socket).catch(() => socket.destroy())).listen(8080, compare);
