"""HTTP/1.1 connections: an asynchronous one for calls, and a blocking one for heartbeats."""

import asyncio
import json
import socket
import ssl
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from time import monotonic
from typing import Any, NamedTuple, Self, cast
from urllib.parse import quote, urlsplit

import h11

from ._runtime import T

_IDLE_SECONDS = 5
"""Shorter than the idle timeouts of nodes and proxies, which could otherwise close a connection as it is reused."""

_READ_BYTES = 64 * 1024
_OVERSIZE_BYTES = 3 * 512 * 1024
"""More than the largest valid request of this client, a message of 1 MiB in base64."""

_REJECTION_SECONDS = 2


class WireRequest(NamedTuple):
    head: h11.Request
    body: bytes


class Endpoint:
    def __init__(self, url: str, tls: ssl.SSLContext) -> None:
        parts = urlsplit(url)
        self.tls = tls if parts.scheme == "https" else None
        self.host = (parts.hostname or "").encode("idna").decode()
        default_port = 443 if self.tls else 80
        self.port = parts.port or default_port
        host = f"[{self.host}]" if ":" in self.host else self.host
        self._authority = host if self.port == default_port else f"{host}:{self.port}"
        self._prefix = quote(parts.path, safe="/%:;=,+!$&'()*")

    def request(self, method: str, target: str, headers: dict[str, str], body: bytes) -> WireRequest:
        headers = {"Host": self._authority, **headers}
        if body or method not in ("GET", "DELETE"):
            headers["Content-Length"] = str(len(body))
        fields = [(name.encode(), value.encode()) for name, value in headers.items()]
        try:
            return WireRequest(h11.Request(method=method, target=self._prefix + target, headers=fields), body)
        except h11.LocalProtocolError as error:
            raise ValueError(f"the request is invalid: {error}") from None


@dataclass
class Response:
    status: int
    headers: dict[str, str]
    """The names are in lower case."""
    content: bytes = b""

    def json(self) -> Any:
        return json.loads(self.content) if self.content else {}


class _Codec:
    """Converts the requests and responses of one connection to and from bytes."""

    def __init__(self) -> None:
        self.reusable = True
        self._state = h11.Connection(h11.CLIENT, max_incomplete_event_size=100 * 1024)
        self._response = Response(0, {})
        self._chunks: list[bytes] = []

    def encode_head(self, request: WireRequest) -> bytes:
        self.reusable = False
        return self._state.send(request.head)

    def encode_body(self, request: WireRequest) -> bytes:
        return self._state.send(h11.Data(data=request.body)) + self._state.send(h11.EndOfMessage())

    def decode(self, data: bytes) -> Response | None:
        """Returns the response once it is complete. Empty data marks the end of the stream."""
        self._state.receive_data(data)
        try:
            while (event := self._state.next_event()) is not h11.NEED_DATA:
                if isinstance(event, h11.Response):
                    headers = {name.decode(): value.decode(errors="replace") for name, value in event.headers}
                    self._response = Response(event.status_code, headers)
                elif isinstance(event, h11.Data):
                    self._chunks.append(event.data)
                elif isinstance(event, h11.EndOfMessage):
                    return self._finish()
                elif not isinstance(event, h11.InformationalResponse):
                    raise ConnectionError("the connection was closed")
        except h11.RemoteProtocolError as error:
            raise ConnectionError(f"invalid response: {error}" if data else "the connection was closed") from None
        return None

    def _finish(self) -> Response:
        state = self._state
        if state.our_state is state.their_state is h11.DONE and not any(state.trailing_data):
            state.start_next_cycle()
            self.reusable = True
        content, self._chunks = b"".join(self._chunks), []
        return Response(self._response.status, self._response.headers, content)


class Connection(asyncio.Protocol):
    """Parses data as it arrives. A `StreamReader` would discard a rejection that is followed by a reset."""

    _transport: asyncio.Transport

    def __init__(self) -> None:
        self._codec = _Codec()
        self._outcome: asyncio.Future[Response | Exception] | None = None
        self._used = monotonic()
        self._closed = False

    @classmethod
    async def open(cls, endpoint: Endpoint) -> Self:
        loop = asyncio.get_running_loop()
        _, connection = await loop.create_connection(
            cls, endpoint.host, endpoint.port, ssl=endpoint.tls, happy_eyeballs_delay=0.25
        )
        return connection

    @property
    def reusable(self) -> bool:
        return self._codec.reusable and not self._closed and monotonic() - self._used < _IDLE_SECONDS

    async def exchange(self, request: WireRequest) -> Response:
        if self._closed:
            raise ConnectionError("the connection was closed")
        self._outcome = pending = asyncio.get_running_loop().create_future()
        head = self._codec.encode_head(request)
        if len(request.body) > _OVERSIZE_BYTES:
            # The node rejects it by its length and disconnects. A write that fails would hide that response.
            self._transport.write(head)
            head = b""
            await asyncio.wait([pending], timeout=_REJECTION_SECONDS)
        if not pending.done():
            self._transport.write(head + self._codec.encode_body(request))
        outcome: Response | Exception = await pending
        self._outcome, self._used = None, monotonic()
        if isinstance(outcome, Exception):
            raise outcome
        return outcome

    def close(self) -> None:
        if not self._closed:
            self._closed = True
            self._transport.abort()

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)

    def data_received(self, data: bytes) -> None:
        if not self._outcome or self._outcome.done():
            self.close()
            return
        try:
            if response := self._codec.decode(data):
                self._outcome.set_result(response)
        except ConnectionError as error:
            self._outcome.set_result(error)

    def eof_received(self) -> None:
        self._closed = True
        self.data_received(b"")

    def connection_lost(self, exc: Exception | None) -> None:
        self._closed = True
        if self._outcome and not self._outcome.done():
            self._outcome.set_result(exc or ConnectionError("the connection was closed"))


class _TlsStream:
    """TLS over a blocking socket. `wrap_socket` fails if the context is older than gevent's patches."""

    def __init__(self, plain: socket.socket, context: ssl.SSLContext, host: str) -> None:
        self._plain = plain
        self._incoming, self._outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        self._tls = context.wrap_bio(self._incoming, self._outgoing, server_hostname=host)

    def sendall(self, data: bytes) -> None:
        if not self._tls.version():
            self._perform(self._tls.do_handshake)
        while data:
            data = data[self._perform(partial(self._tls.write, data)) :]
        self._plain.sendall(self._outgoing.read())

    def recv(self, size: int) -> bytes:
        return self._perform(partial(self._tls.read, size))

    def _perform(self, operation: Callable[[], T]) -> T:
        while True:
            with suppress(ssl.SSLWantReadError):
                return operation()
            if self._outgoing.pending:
                self._plain.sendall(self._outgoing.read())
            if not (data := self._plain.recv(_READ_BYTES)):
                raise ConnectionError("the connection was closed")
            self._incoming.write(data)


class BlockingConnection:
    def __init__(self, endpoint: Endpoint, timeout: float) -> None:
        self.endpoint = endpoint
        self._codec = _Codec()
        self._socket = socket.create_connection((endpoint.host, endpoint.port), timeout)
        self._stream = _TlsStream(self._socket, endpoint.tls, endpoint.host) if endpoint.tls else self._socket

    @property
    def reusable(self) -> bool:
        return self._codec.reusable

    def exchange(self, request: WireRequest, timeout: float) -> Response:
        """The timeout applies to each read and write, so it excludes the time that this thread waits for the GIL."""
        if self._socket.gettimeout() != timeout:
            self._socket.settimeout(timeout)
        self._stream.sendall(self._codec.encode_head(request) + self._codec.encode_body(request))
        while True:
            if response := self._codec.decode(self._stream.recv(_READ_BYTES)):
                return response

    def close(self) -> None:
        self._socket.close()
