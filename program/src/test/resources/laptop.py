"""Uses a shell in shop_web.1 as a person does: laptop.py terminal|dashboard CONTEXT."""
import fcntl
import json
import os
import re
import signal
import socket
import struct
import subprocess
import sys
import termios
import urllib.request

PANAL = ["panal", "--context", sys.argv[2]]
AWAIT_RESIZE = b'until [ "$(stty size)" = "40 132" ]; do sleep 0.1; done; echo resized$?\r'


def expect(read, text):
    """Reads until the output has the text."""
    output = b""
    while text not in output:
        part = read()
        assert part, output
        print(part, flush=True)
        output += part


def terminal():
    """Checks size, resize, Ctrl-C and exit code, and that the terminal is restored, also after SIGTERM."""
    outer, inner = os.openpty()
    settings = termios.tcgetattr(inner)

    def enter(keys, text):
        os.write(outer, keys)
        expect(lambda: os.read(outer, 4096), text)

    def start():
        client = subprocess.Popen(["setsid", "-c", *PANAL, "exec", "-it", "-e", "PS1=ready", "shop_web.1", "sh"],
                                  stdin=inner, stdout=inner, stderr=inner)
        enter(b"", b"ready")
        assert termios.tcgetattr(inner) != settings
        return client

    fcntl.ioctl(outer, termios.TIOCSWINSZ, struct.pack("4H", 30, 100, 0, 0))
    client = start()
    enter(b"stty size\r", b"30 100")
    fcntl.ioctl(outer, termios.TIOCSWINSZ, struct.pack("4H", 40, 132, 0, 0))
    enter(AWAIT_RESIZE, b"resized0")
    enter(b"(echo sleeps$?; exec sleep 999)\r", b"sleeps0")
    enter(b"\x03", b"ready")
    os.write(outer, b"exit 7\r")
    assert client.wait() == 7
    assert termios.tcgetattr(inner) == settings
    client = start()
    client.terminate()
    client.wait()
    assert termios.tcgetattr(inner) == settings


def dashboard():
    """Requests the page and its data, and uses the page's WebSockets."""
    server = subprocess.Popen([*PANAL, "dashboard", "--listen", "127.0.0.1:0"], stdout=subprocess.PIPE, text=True)
    port, token = re.search(r":(\d+)/\?token=(\S+)", server.stdout.readline()).groups()

    def get(path):
        return urllib.request.urlopen(f"http://127.0.0.1:{port}{path}?token={token}").read()

    def connect(path):
        peer = socket.create_connection(("127.0.0.1", port))
        peer.sendall(f"GET /api/cluster/{path}?token={token} HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: Upgrade\r\n"
                     f"Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: {'A' * 22}==\r\n\r\n".encode())
        stream = peer.makefile("rwb")
        assert b" 101 " in stream.readline()
        expect(stream.readline, b"\r\n\r\n")
        return stream

    def receive(stream):
        length = stream.read(2)[1]
        return stream.read(length if length < 126 else int.from_bytes(stream.read(2 if length == 126 else 8), "big"))

    def send(opcode, payload):
        shell.write(bytes([128 + opcode, 128 + len(payload), 0, 0, 0, 0]) + payload)
        shell.flush()

    assert b"<script" in get("/cluster")
    for path in "rights", "routes", "volumes", "problems", "decisions":
        json.loads(get("/api/cluster/" + path))
    live = connect("live")
    expect(lambda: receive(live), b"shop_web")
    task = subprocess.check_output([*PANAL, "service", "ps", "-q", "-f", "desired-state=running", "shop_web"], text=True).split()[0]
    shell = connect(f"tasks/{task}/terminals/1")
    send(1, b'{"columns":132,"rows":40}')
    send(2, AWAIT_RESIZE)
    expect(lambda: receive(shell), b"resized0")
    send(2, b"exit 7\r")
    expect(lambda: receive(shell), b'{"ended":7}')
    server.terminate()
    server.wait()


signal.alarm(150)
{"terminal": terminal, "dashboard": dashboard}[sys.argv[1]]()
