// Generates the exchanges of compare.js. Each says how its request and its response differ from a plain GET and 200.
// `expected` holds for the route whatever Traefik does; `http1` marks what HTTP/2 cannot express.
const exchanges = (module.exports = []);
const add = (name, exchange) => exchanges.push({ name, ...exchange });
const bytes = (count) => Buffer.alloc(count, 'a\r\n\0\xff0123456789z', 'latin1').toString('latin1');
const chunked = (body, trailer = '') => `${body.length.toString(16)}\r\n${body}\r\n0\r\n${trailer}\r\n`;
const head = (status, ...headers) => [`HTTP/1.1 ${status}`, ...headers, '', ''].join('\r\n');
const ok = (...headers) => head('200 OK', ...headers, 'Content-Length: 2') + 'ok';
const numbered = (count) => Array.from({ length: count }, (_, at) => `Link: ${at}`);
const CHUNKED = 'Transfer-Encoding: chunked';

// These come first, while the node is not busy.
for (const method of ['GET', 'HEAD', 'POST', 'DELETE']) {
    add(`closing connection ${method}`, { method, closesKept: true, expected: { status: '200', deliveries: 1 } });
    add(`no response ${method}`, { method, response: '', closes: true, expected: { status: '502', deliveries: 1 } });
}
add('NTLM', { clients: ['kept'], usesNtlm: true, expected: { authenticated: true } });
for (const token of [100, 9000, 20000])
    for (const size of [0, 30000, 500000])
        add(`token ${token} upload ${size}`, { method: 'POST', path: '/guarded', token, body: bytes(size), expected: { status: '200' } });
add('oversized token', { path: '/guarded', token: 60000 });
add('websocket', {
    http1: true,
    headers: ['Connection: Upgrade', 'Upgrade: websocket', 'Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==', 'Sec-WebSocket-Version: 13', 'Sec-WebSocket-Protocol: chat'],
    response: head('101 Switching Protocols', 'Connection: Upgrade', 'Upgrade: websocket', 'Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo='),
    expected: { status: '101', 'request name sec-websocket-key': 'Sec-WebSocket-Key' },
});
add('upgrade h2c', { http1: true, headers: ['Connection: Upgrade, HTTP2-Settings', 'Upgrade: h2c', 'HTTP2-Settings: AAMAAABk'] });

for (const method of 'GET POST PUT PATCH DELETE OPTIONS PROPFIND REPORT PURGE'.split(' '))
    for (const size of [1, 70000]) add(`method ${method} ${size}`, { method, body: bytes(size) });
for (const path of ['/a/', '/a%20b', '/a+b', '/a%2Fb', '/a%25b', '/%C3%B1', '/a;b=c', '/a:b@c,d', '/a[0]', '/.git', '/a..b', '/?', '/?a=1&a=2', '/?a[]={"b"}|c', '/?a=%zz', '/?a=../b'])
    add(`path ${path}`, { path });
for (const path of ['//a', '/a//b', '/a/./b', '/%7Ea', '/%c3%b1', '/a|b', '/?a=1;b=2']) add(`unusual path ${path}`, { path });
for (const path of ['/\xc3\xb1', '/?\xc3\xb1', '/a#b']) add(`unescaped path ${escape(path)}`, { path, http1: true });
add('stray percent', { path: '/100%', http1: true });
add('two dots', { path: '/a/../b' });
add('long query', { path: '/?' + 'a'.repeat(8000) });
add('absolute target', { path: 'https://a.test/a', http1: true });
add('HTTP/1.0', { version: '1.0', http1: true });
for (const host of ['A.Test', 'a.test:443', 'a.test:8443', 'a.test.']) add(`host ${host}`, { host });

for (const header of [
    'Accept: a/b, */*;q=0.8', 'accept-language: es', 'Accept-Encoding: br', 'AUTHORIZATION: Bearer a', 'Authorization: NTLM TlRM', 'Cookie: a=1; b="2"',
    'Content-Type: multipart/form-data; boundary=a', 'Range: bytes=0-1', 'If-None-Match: W/"a"', 'Origin: null', 'Referer: ', 'User-Agent: \xc3\xb1',
    'SOAPAction: "a"', 'Depth: 1', 'X-API-Key: a', 'X-Requested-With: a\tb', 'X-Hub-Signature-256: a', 'Via: 1.1 a', 'TE: trailers', 'X-Made-Up: a', 'X_Made_Up: a',
    'X-Forwarded-For: 192.0.2.1', 'X-Real-IP: 192.0.2.1', 'X-Forwarded-Proto: http', 'X-Forwarded-Prefix: /a', 'X-Forwarded-User: a', 'Forwarded: for=a', 'Proxy: a',
    'Proxy-Authorization: Basic YTpi',
]) add(`request header ${header.split(':')[0]}`, { headers: [header] });
for (const headers of [['Connection: close'], ['Connection: keep-alive', 'Keep-Alive: 300'], ['Connection: TE', 'TE: deflate'], ['Proxy-Connection: keep-alive'], ['Connection: Via', 'Via: a']])
    add(`hop-by-hop ${headers[0]}`, { headers, http1: true });
for (const name of ['X_Real_IP', 'X.Forwarded.For', 'PROXY', 'Forwarded'])
    add(`forged ${name}`, { headers: [`${name}: a`], expected: { [`request header ${name.toLowerCase()}`]: undefined } });
add('two cookies', { headers: ['Cookie: a=1', 'Cookie: b=2'] });
add('folded header', { headers: ['Via: a\r\n b'], http1: true });
add('expect', { method: 'PUT', headers: ['Expect: 100-continue'], body: 'a' });
for (const [name, headers] of Object.entries({ 'many': numbered(80), 'long': ['Link: ' + 'a'.repeat(15000)], 'oversized list of': numbered(120), 'oversized': ['Link: ' + 'a'.repeat(60000)] })) {
    add(`${name} request headers`, { headers });
    add(`${name} response headers`, { response: ok(...headers) });
}

const upload = (name, headers, rawBody, expected) => add(name, { method: 'POST', http1: true, headers, rawBody, expected });
for (const size of [1, 24576, 200000]) upload(`chunked upload ${size}`, [CHUNKED], chunked(bytes(size)));
upload('chunk extension', [CHUNKED], '1;a=b\r\na\r\n0\r\n\r\n');
upload('request trailer', [CHUNKED, 'Trailer: Digest'], chunked('a', 'Digest: a\r\n'));
upload('equal lengths', ['Content-Length: 1', 'Content-Length: 1'], 'a');
// Request smuggling needs a length that the proxy and the application read differently.
upload('length and chunks', ['Content-Length: 3', CHUNKED], chunked('a'), { 'request header content-length': undefined });
for (const headers of [['Content-Length: 1', 'Content-Length: 2'], ['Content-Length: +1'], ['Transfer-Encoding : chunked'], ['Transfer-Encoding: xchunked'], [CHUNKED, 'Transfer-Encoding: identity']])
    upload(`ambiguous length ${headers}`, headers, chunked('a'), { deliveries: 0 });

for (const status of [201, 206, 207, 301, 302, 307, 400, 401, 404, 408, 418, 429, 499, 500, 503])
    add(`status ${status}`, { response: head(`${status} Reason`, 'Content-Length: 1') + 'a' });
for (const status of ['204 No Content', '304 Not Modified']) add(`status ${status}`, { response: head(status, 'ETag: "a"') });
for (const header of [
    'content-type: text/html', 'Location: http://a.test/\xc3\xb1', 'Set-Cookie: a=1\r\nSet-Cookie: b=2', 'WWW-Authenticate: Basic', 'Cache-Control: no-store', 'Vary: ',
    'Content-Disposition: attachment; filename="a b"', 'Server: a', 'Date: Fri, 01 Jan 2021 00:00:00 GMT', 'X-Made-Up: a', 'Keep-Alive: timeout=5', 'Connection: close',
    'Upgrade: h2,h2c\r\nConnection: Upgrade',
]) add(`response header ${header.split(':')[0]}`, { response: ok(header) });
for (const header of ['Server : a', 'Made Up: a']) add(`malformed response ${header}`, { response: ok(header) });
for (const size of [1, 24576, 500000]) {
    add(`download ${size}`, { response: head('200 OK', `Content-Length: ${size}`) + bytes(size) });
    add(`chunked download ${size}`, { response: head('200 OK', CHUNKED) + chunked(bytes(size)) });
    add(`download until close ${size}`, { response: 'HTTP/1.0 200 OK\r\n\r\n' + bytes(size), closes: true });
}
add('response trailer', { response: head('200 OK', CHUNKED, 'Trailer: Digest') + chunked('a', 'Digest: a\r\n') });
add('early hints', { response: head('103 Early Hints', 'Link: </a>') + ok() });
add('bare line feeds', { response: ok().replaceAll('\r', '') });
