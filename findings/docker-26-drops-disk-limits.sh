#!/usr/bin/env bash
# The docker client 26.1.5 (Debian 13): `docker create --device-read-bps` and its three siblings are accepted, checked, and never sent.
#
# One would guess that a limit which the client parses reaches the engine. This client sends an empty list instead, and prints no warning, so the
# container reads and writes without a limit on any engine. The older client of Debian 12 sends it.
#
# Seen, the number of entries in the request for read-bps, write-bps, read-iops and write-iops:
#   20.10.24: 1 1 1 1
#   26.1.5: 0 0 0 0
#
# Needs: apt-get (Debian 12), dpkg, python3. No engine runs; nothing is installed.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
mkdir -p lists/partial cache/archives/partial
mirror=$(cat /etc/apt/sources.list /etc/apt/sources.list.d/* 2>/dev/null | grep -oE 'https?://[^ ]+/debian/?( |$)' | head -n 1 || :)
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >sources.list
next=(-qq -oDir::Etc::sourcelist="$folder/sources.list" -oDir::Etc::sourceparts=/dev/null -oDir::State::lists="$folder/lists"
    -oDir::Cache="$folder/cache" -oAPT::Sandbox::User=root)
apt-get "${next[@]}" update
apt-get "${next[@]}" download 'docker-cli=26.1.5*'
apt-get download -qq 'docker.io=20.10.24*' 2>/dev/null
dpkg -x docker.io_*.deb 20.10.24
dpkg -x docker-cli_*.deb 26.1.5

python3 - <<'PY' | tee seen
import http.server, json, subprocess, threading
requests = []
class Engine(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        requests.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
        self.send_response(201)
        self.end_headers()
        self.wfile.write(b'{"Id": "a"}')
    def log_message(self, *_):
        pass
server = http.server.HTTPServer(("127.0.0.1", 0), Engine)
threading.Thread(target=server.serve_forever, daemon=True).start()
limits = {"read-bps": "ReadBps", "write-bps": "WriteBps", "read-iops": "ReadIOps", "write-iops": "WriteIOps"}
for version in ("20.10.24", "26.1.5"):
    subprocess.run([f"{version}/usr/bin/docker", "-H", f"tcp://127.0.0.1:{server.server_port}", "create",
                    *(f"--device-{flag}=/dev/sda:1000" for flag in limits), "app"],
                   env={"DOCKER_API_VERSION": "1.41", "HOME": "."}, check=True, stdout=subprocess.DEVNULL)
    print(version + ":", *(len(requests[-1]["HostConfig"]["BlkioDevice" + field] or []) for field in limits.values()))
PY
expected="20.10.24: 1 1 1 1
26.1.5: 0 0 0 0"
[ "$(cat seen)" = "$expected" ] || { echo "this has changed; expected: $expected"; exit 1; }
