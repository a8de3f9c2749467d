"""capture.py PREFIX TEXT: reads the packets between machines whose addresses begin with PREFIX, apart from this host.

For each line of input it prints how many of them had the text, and how many were WireGuard's, since the line before.
"""
import select
import socket
import sys

prefix, text = sys.argv[1], sys.argv[2].encode()
ALL_PROTOCOLS, FORCE_RECEIVE_BUFFER, IPV4 = 3, 33, 0x800
wire = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ALL_PROTOCOLS))
wire.setsockopt(socket.SOL_SOCKET, FORCE_RECEIVE_BUFFER, 64 << 20)
readable = tunnelled = 0
while True:
    if wire in select.select([wire, sys.stdin], [], [])[0]:
        packet, (_, protocol, *_) = wire.recvfrom(1 << 17)
        ends = [socket.inet_ntoa(packet[at:at + 4]) for at in (12, 16)] if protocol == IPV4 else []
        if ends and all(end.startswith(prefix) and end != prefix + "1" for end in ends):
            readable += text in packet
            tunnelled += packet[9] == socket.IPPROTO_UDP and int.from_bytes(packet[22:24], "big") == 7946
    elif sys.stdin.readline():
        print(readable, tunnelled, flush=True)
        readable = tunnelled = 0
    else:
        break
