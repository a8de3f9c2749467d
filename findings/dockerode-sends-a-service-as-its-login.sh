#!/usr/bin/env bash
# dockerode 5.0.1: `await docker.createService(spec)` sends the whole service as the registry's login, and the login in `authconfig` is not used.
#
# One would guess that a promise and a callback make the same request. With a callback, the header `X-Registry-Auth` holds the spec's
# `authconfig`. With a promise it holds the rest of the spec, so the engine finds no user there, and the header grows with the service's environment.
# Two arguments, `createService(login, spec)`, work in both ways.
#
# Seen, the fields in the header:
#   callback: username password
#   promise: Name TaskTemplate
#   promise with two arguments: username password
#
# Needs: node 20 or later with npm.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --ignore-scripts dockerode@5.0.1 >npm.log 2>&1 || { cat npm.log; exit 1; }
cat >logins.mjs <<'JS'
import Docker from 'dockerode';
import { once } from 'node:events';
import { createServer } from 'node:http';

let fields;
const engine = createServer((request, response) => {
    fields = Object.keys(JSON.parse(Buffer.from(request.headers['x-registry-auth'], 'base64')));
    request.resume().on('end', () => response.writeHead(201, { Connection: 'close' }).end('{"ID": "new"}'));
}).listen(0, '127.0.0.1');
await once(engine, 'listening');

const docker = new Docker({ protocol: 'http', host: '127.0.0.1', port: engine.address().port });
const login = { username: 'someone', password: 'example' };
const spec = () => ({ Name: 'web', TaskTemplate: { ContainerSpec: { Image: 'registry.example/web' } }, authconfig: login });
const ways = {
    callback: () => new Promise((done) => docker.createService(spec(), done)),
    promise: () => docker.createService(spec()),
    'promise with two arguments': () => docker.createService(login, spec()),
};
for (const [name, create] of Object.entries(ways)) {
    await create();
    console.log(`${name}:`, ...fields);
}
engine.close();
JS
node logins.mjs | tee seen
expected="callback: username password
promise: Name TaskTemplate
promise with two arguments: username password"
[ "$(cat seen)" = "$expected" ] || { echo "this has changed; expected: $expected"; exit 1; }
