"""A registry with one private image, and with a deployer's images that only name its layer.

Usage: private-registry.py ADDRESS BUSYBOX. Prints the private image's digest, and runs until its input ends.
"""
import base64
import gzip
import hashlib
import http.server
import io
import json
import platform
import sys
import tarfile
import threading

LOGIN = 'Basic ' + base64.b64encode(b'bank:secret').decode()
MANIFEST = 'application/vnd.oci.image.manifest.v1+json'
files = {}


def digest(data):
    return 'sha256:' + hashlib.sha256(data).hexdigest()


def make_layer(page):
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode='w') as tar:
        tar.add(sys.argv[2], 'busybox')
        entry = tarfile.TarInfo('page')
        entry.size = len(page)
        tar.addfile(entry, io.BytesIO(page))
    return out.getvalue()


def add_image(repository, layer, unpacked, serves_layer=True):
    blob = gzip.compress(layer, 1, mtime=0)
    config = json.dumps({'architecture': {'x86_64': 'amd64', 'aarch64': 'arm64'}[platform.machine()], 'os': 'linux',
                         'config': {'Cmd': ['/busybox', 'sh', '-c', '/busybox cat /page; exec /busybox sleep 999'],
                                    'Env': ['OF=' + repository]},
                         'rootfs': {'type': 'layers', 'diff_ids': [digest(unpacked)]}}).encode()
    manifest = json.dumps({
        'schemaVersion': 2, 'mediaType': MANIFEST,
        'config': {'mediaType': 'application/vnd.oci.image.config.v1+json', 'digest': digest(config), 'size': len(config)},
        'layers': [{'mediaType': 'application/vnd.oci.image.layer.v1.tar+gzip', 'digest': digest(blob), 'size': len(blob)}],
    }).encode()
    for name, data in [('manifests/latest', manifest), ('manifests/' + digest(manifest), manifest), ('blobs/' + digest(config), config)]:
        files[f'/v2/{repository}/{name}'] = data
    if serves_layer:
        files[f'/v2/{repository}/blobs/{digest(blob)}'] = blob
    return digest(manifest)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        data = files.get(self.path)
        is_private = self.path == '/v2/' or self.path.startswith('/v2/private/')
        status = 401 if is_private and self.headers['Authorization'] != LOGIN else 200 if data or self.path == '/v2/' else 404
        body = data if status == 200 and data else b'{}'
        self.send_response(status)
        self.send_header('WWW-Authenticate', 'Basic realm="registry"')
        self.send_header('Content-Type', MANIFEST)
        self.send_header('Content-Length', str(len(body)))
        self.send_header('Docker-Content-Digest', digest(body))
        self.end_headers()
        if self.command == 'GET':
            self.wfile.write(body)

    do_HEAD = do_GET

    def log_message(self, *_):
        pass


private, harmless = make_layer(b'marked-page\n'), make_layer(b'own-page\n')
private_digest = add_image('private', private, private)
add_image('by-blob', private, private, serves_layer=False)
add_image('by-diff-id', harmless, private)
add_image('honest', private, private)
server = http.server.ThreadingHTTPServer((sys.argv[1], 5000), Handler)
threading.Thread(target=server.serve_forever, daemon=True).start()
print(private_digest, flush=True)
sys.stdin.read()
