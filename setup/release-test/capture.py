"""Reads the packets that this process routes between the servers."""
import collections
import socket
import threading

ALL_PROTOCOLS, FORCE_RECEIVE_BUFFER, IPV4, TUNNEL_PORT = 3, 33, 0x800, 7946
# The name under which WireGuard's packets are counted.
TUNNELLED = "WireGuard"


class Capture(threading.Thread):
    """Counts the packets between the addresses that contain each text."""

    def __init__(self, addresses: list[str], texts: list[str]) -> None:
        super().__init__(daemon=True)
        self.addresses = {socket.inet_aton(address) for address in addresses}
        self.texts, self.lock, self.is_running = texts, threading.Lock(), True
        self.counts: collections.Counter[str] = collections.Counter()
        self.wire = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ALL_PROTOCOLS))
        self.wire.setsockopt(socket.SOL_SOCKET, FORCE_RECEIVE_BUFFER, 64 << 20)

    def run(self) -> None:
        with self.wire:
            while self.is_running:
                packet, (_, protocol, kind, *_) = self.wire.recvfrom(1 << 17)
                # A routed packet passes twice.
                if protocol == IPV4 and kind != socket.PACKET_OUTGOING and {packet[12:16], packet[16:20]} <= self.addresses:
                    self.count(packet)

    def count(self, packet: bytes) -> None:
        with self.lock:
            self.counts.update(text for text in self.texts if text.encode() in packet)
            self.counts[TUNNELLED] += packet[9] == socket.IPPROTO_UDP and int.from_bytes(packet[22:24], "big") == TUNNEL_PORT

    def take_counts(self) -> collections.Counter[str]:
        """Returns the counts since the last call."""
        with self.lock:
            counts, self.counts = self.counts, collections.Counter()
        return counts
