// The application behind the routes of HttpsIT and GuardsTest, and their auth service.
// One port speaks HTTP/1.1, WebSocket, and HTTP/2 without TLS, as gRPC does.
// It ends at once on SIGTERM, so only the proxy's drain can save a request that is under way.
const crypto = require('crypto');
process.on('SIGTERM', () => process.exit(0));

const PAGE = `<body><script>
const socket = new WebSocket('wss://' + location.host + '/');
socket.onopen = () => socket.send('echo');
socket.onmessage = ({ data }) => {
    document.body.textContent = [data, isSecureContext, performance.getEntriesByType('navigation')[0].nextHopProtocol].join(' ');
    fetch('/done');
};
</script><img src="/until-done">`;

let waiting;
let drops = 0;
const held = new Set();
const plain = require('http').createServer({ maxHeaderSize: 65536 }, (request, response) => {
    const count = Number(request.url.split('=')[1]);
    if (request.url === '/page') return response.writeHead(200, { 'content-type': 'text/html' }).end(PAGE);
    if (request.url === '/until-done') return (waiting = response);
    if (request.url === '/done') waiting?.end();
    if (request.url.startsWith('/slow=')) return setTimeout(() => response.end('slow'), count);
    if (request.url.includes('/status=')) return response.writeHead(count).end();
    if (request.url === '/echo') return request.pipe(response);
    if (request.url === '/drop') return request.resume().on('end', () => request.socket.destroy(void drops++));
    if (request.url === '/drops') return response.end(String(drops));
    if (request.url === '/hold') return request.resume().on('end', () => held.add(response.on('close', () => held.delete(response))));
    if (request.url === '/held') return response.end(`held ${held.size}`);
    if (request.url.startsWith('/release=')) setTimeout(() => held.forEach((one) => one.end('released')), count);
    if (request.url === '/cut') return response.write('part', () => request.socket.end());
    if (request.url === '/text') return response.writeHead(200, { 'content-type': 'text/html', server: 'web' }).end('text '.repeat(9000));
    if (request.url === '/auth' && /^user=ana(;|$)/.test(request.headers.cookie)) return response.writeHead(202, { 'x-user': 'ana', 'set-cookie': ['session=renewed', 'seen=1'] }).end();
    if (request.url === '/auth') return response.writeHead(401, { 'set-cookie': ['a=1', 'b=2'] }).end(JSON.stringify(request.headers) + '.'.repeat(request.headers['x-dots'] ?? 50000) + 'sign in');
    if (request.url === '/switch') return response.writeHead(101, { connection: 'upgrade', upgrade: 'example' }).end();
    if (request.url === '/endless') return response.write('first line\n');
    request.resume().on('end', () => response.end(JSON.stringify({ name: process.env.NAME, url: request.url, headers: request.headers })));
});
plain.on('connect', (request, socket) => socket.end('HTTP/1.1 200 OK\r\n\r\n'));
plain.on('upgrade', (request, socket) => {
    const accept = crypto.createHash('sha1').update(request.headers['sec-websocket-key'] + '258EAFA5-E914-47DA-95CA-C5AB0DC85B11').digest('base64');
    socket.write(`HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${accept}\r\n\r\n`);
    if (request.headers['x-close']) socket.end();
    socket.on('data', (frame) => {
        const text = frame.subarray(6).map((byte, at) => byte ^ frame[2 + (at % 4)]);
        socket.write(Buffer.concat([Buffer.from([frame[0], text.length]), text]));
    });
});

const framed = require('http2').createServer((request, response) => {
    response.setHeader('content-type', 'application/grpc');
    response.addTrailers({ 'grpc-status': '0' });
    request.pipe(response);
});

const server = require('net')
    .createServer((socket) =>
        socket.on('error', () => {}).once('readable', () => {
            const first = socket.read();
            if (!first) return;
            socket.unshift(first);
            (first.toString('latin1', 0, 3) === 'PRI' ? framed : plain).emit('connection', socket);
        }),
    );
// START is the time that it needs before it listens, in milliseconds.
setTimeout(() => server.listen(process.env.PORT ?? 8080), Number(process.env.START ?? 0));
