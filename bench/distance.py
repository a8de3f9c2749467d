"""A TCP relay that makes a server seem distant. It needs no netem, which many kernels lack."""
import contextlib, queue, socket, threading, time
from collections.abc import Iterator


def delay_stream(source: socket.socket, target: socket.socket, seconds: float, earliest: float) -> None:
    """Copies one direction. Each chunk arrives `seconds` after it was sent, or after `earliest`."""
    chunks: queue.SimpleQueue[tuple[float, bytes]] = queue.SimpleQueue()

    def receive() -> None:
        with contextlib.suppress(OSError):
            while chunk := source.recv(1 << 16):
                chunks.put((max(time.monotonic(), earliest) + seconds, chunk))
        chunks.put((time.monotonic() + seconds, b""))

    threading.Thread(target=receive, daemon=True).start()
    with contextlib.suppress(OSError):
        while True:
            due, chunk = chunks.get()
            time.sleep(max(0, due - time.monotonic()))
            if not chunk:
                target.shutdown(socket.SHUT_WR)
                return
            target.sendall(chunk)


def accept_clients(listener: socket.socket, server: tuple[str, int], round_trip: float) -> None:
    with contextlib.suppress(OSError):
        while True:
            near, _ = listener.accept()
            # TCP's handshake takes a round trip.
            established = time.monotonic() + round_trip
            far = socket.create_connection(server)
            for source, target in (near, far), (far, near):
                source.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                threading.Thread(target=delay_stream, args=(source, target, round_trip / 2, established), daemon=True).start()


@contextlib.contextmanager
def relay(server: tuple[str, int], round_trip: float) -> Iterator[int]:
    """Yields a port of localhost that leads to the server, and adds these seconds to each round trip."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=accept_clients, args=(listener, server, round_trip), daemon=True).start()
        yield listener.getsockname()[1]
        listener.shutdown(socket.SHUT_RDWR)
