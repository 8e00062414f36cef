"""Reads cache entries on the caller's thread, which avoids two switches to and from the private loop."""

import signal
import socket
import sys
from collections import deque
from contextlib import suppress
from time import monotonic

from ._connections import Endpoint, Progress
from ._errors import HoldfastError
from ._http import Codec, DraftRequest, Response
from ._threads import uses_gevent
from ._transport import IDLE_SECONDS, Node, Request, Transport, classify, draft

_SOCKETS_MAX = 32
_ATTEMPT_SECONDS_MAX = 3600
"""A socket refuses a timeout that stands for "unlimited", such as `sys.maxsize`."""

_RECEIVE_BYTES = 64 * 1024
_NEEDS_CODEC = frozenset(("connection", "content-encoding", "transfer-encoding"))
_ANY_READ = DraftRequest("GET", "/", {"Host": "holdfast"}, b"").checked()
"""h11 accepts a response only after a request."""


class DirectReader:
    """Makes the first attempt of a read. Retries, errors and the lookup of addresses remain with the transport."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._slots: deque[_Socket | None] = deque([None] * min(transport.config.requests_max, _SOCKETS_MAX))
        """Each has an idle socket or room for one. A read takes the last, so that few sockets stay in use."""

    def read(self, request: Request) -> Response | None:
        """Returns None if the transport must send the request."""
        # gevent's sockets belong to one thread, and only the private loop can abandon a slow source of the key.
        if uses_gevent() or self._transport.config.key_may_block or _signals_interfere():
            return None
        try:
            idle = self._slots.pop()
        except IndexError:
            return None
        node, start = min(self._transport.nodes, key=lambda node: node.failed_at), monotonic()
        config = self._transport.config
        deadline = start + min((config.cache_timeout or config.timeout) / 3, _ATTEMPT_SECONDS_MAX)
        try:
            if idle and not idle.leads_to(node.endpoint):
                idle.close()
                idle = None
            if not self._transport.closed and (idle := idle or _Socket.open(node.endpoint, deadline)):
                return self._exchange(node, idle, request, deadline)
        except TimeoutError:
            node.avoid(idle.progress if idle else Progress())
        except (OSError, HoldfastError):
            pass  # the node may only have closed an idle connection, or the key may just have been rotated
        finally:
            if idle and (not idle.reusable or self._transport.closed):
                idle.close()
                idle = None
            self._slots.append(idle)
            request.spent = monotonic() - start
        return None

    def _exchange(self, node: Node, connection: "_Socket", request: Request, deadline: float) -> Response | None:
        key = self._transport.config.key
        response = connection.exchange(draft(node, request, key() if callable(key) else key), deadline)
        outcome = classify(node, request, response)
        if isinstance(outcome, Response):
            return outcome
        if not outcome.retry_after:
            node.avoid(connection.progress)
        return None

    def close(self) -> None:
        with suppress(IndexError):
            while True:
                if idle := self._slots.pop():
                    idle.close()


class _Socket:
    """A blocking connection."""

    def __init__(self, endpoint: Endpoint, stream: socket.socket, progress: Progress) -> None:
        self.reusable, self.progress = True, progress
        self._endpoint, self._stream, self._used_at = endpoint, stream, monotonic()

    @classmethod
    def open(cls, endpoint: Endpoint, deadline: float) -> "_Socket | None":
        opened = endpoint.reconnect(IDLE_SECONDS, _remaining(deadline))
        return cls(endpoint, *opened) if opened else None

    def leads_to(self, endpoint: Endpoint) -> bool:
        return endpoint is self._endpoint and self._used_at > max(endpoint.failed_at, monotonic() - IDLE_SECONDS)

    def exchange(self, request: DraftRequest, deadline: float) -> Response:
        self.reusable = False
        self._stream.settimeout(_remaining(deadline))
        self._stream.sendall(request.encode_unchecked())
        data = self._receive(deadline)
        response = self._read_plain(data, deadline) or self._read_with_codec(data, deadline)
        self._used_at = monotonic()
        return response

    def _read_plain(self, data: bytes, deadline: float) -> Response | None:
        """Reads the usual form of a hit, on which h11 would spend more time than the node. Leaves any other unread."""
        head, complete, content = data.partition(b"\r\n\r\n")
        if not (complete and head.startswith(b"HTTP/1.1 200 ") and head.isascii()):
            return None
        fields = [line.partition(":") for line in head.decode().split("\r\n")[1:]]
        headers = {name.lower(): value.strip() for name, _, value in fields}
        length = headers.get("content-length", "")
        if len(headers) < len(fields) or not length.isdecimal() or not _NEEDS_CODEC.isdisjoint(headers):
            return None
        chunks, missing = [content], int(length) - len(content)
        while missing > 0:
            if not (chunk := self._receive(deadline)):
                raise ConnectionError("the connection was closed")
            chunks.append(chunk)
            missing -= len(chunk)
        if missing:
            raise ConnectionError("the response exceeds its length")
        self.reusable = True
        return Response(200, headers, b"".join(chunks))

    def _read_with_codec(self, data: bytes, deadline: float) -> Response:
        codec = Codec()
        codec.encode_head(_ANY_READ)
        codec.encode_body(_ANY_READ)
        while not (response := codec.decode(data)):
            data = self._receive(deadline)
        self.reusable = codec.reusable
        return response

    def _receive(self, deadline: float) -> bytes:
        self._stream.settimeout(_remaining(deadline))
        return self._stream.recv(_RECEIVE_BYTES)

    def close(self) -> None:
        self._stream.close()


def _signals_interfere() -> bool:
    """An alarm's `TimeoutError` would pass for the socket's, and TLS on a dropped connection raises SIGPIPE."""
    return sys.platform != "win32" and (
        callable(signal.getsignal(signal.SIGALRM)) or signal.getsignal(signal.SIGPIPE) is signal.SIG_DFL
    )


def _remaining(deadline: float) -> float:
    if (seconds := deadline - monotonic()) <= 0:
        raise TimeoutError
    return seconds
