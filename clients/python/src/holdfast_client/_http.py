"""Exchanges HTTP/1.1 requests and responses on one connection."""

import asyncio
import gzip
import json
import zlib
from collections.abc import Iterable
from dataclasses import dataclass
from time import monotonic
from typing import Any, NamedTuple, cast

import h11

_OVERSIZE_BYTES = 3 * 512 * 1024
"""More than the largest valid request of this client, a message of 1 MiB in base64."""

_REJECTION_SECONDS = 2


class WireRequest(NamedTuple):
    head: h11.Request
    body: bytes


class DraftRequest(NamedTuple):
    method: str
    target: str
    headers: dict[str, str]
    body: bytes

    def checked(self) -> WireRequest:
        fields = [(name.encode(), value.encode()) for name, value in self.headers.items()]
        try:
            return WireRequest(h11.Request(method=self.method, target=self.target, headers=fields), self.body)
        except h11.LocalProtocolError as error:
            raise ValueError(f"the request is invalid: {error}") from None

    def encode_unchecked(self) -> bytes:
        """Only for requests without text of the application in their headers."""
        fields = "".join([f"{name}: {value}\r\n" for name, value in self.headers.items()])
        return f"{self.method} {self.target} HTTP/1.1\r\n{fields}\r\n".encode() + self.body


@dataclass
class Response:
    status: int
    headers: dict[str, str]
    """The names are in lower case."""
    content: bytes = b""

    def json(self) -> Any:
        return json.loads(self.content) if self.content else {}


def _combined(fields: Iterable[tuple[bytes, bytes]]) -> dict[str, str]:
    """Joins the lines of a repeated header. A line that a proxy has merely duplicated counts once."""
    headers: dict[str, str] = {}
    for raw_name, raw_value in fields:
        name = raw_name.decode()
        try:
            value = raw_value.decode()
        except UnicodeDecodeError:
            value = raw_value.decode("latin-1")
        if headers.setdefault(name, value) != value:
            headers[name] += f", {value}"
    return headers


class Codec:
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
                    self._response = Response(event.status_code, _combined(event.headers))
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
        status, headers = self._response.status, self._response.headers
        return Response(status, headers, _decompress(content, headers.get("content-encoding", "")))


def _decompress(content: bytes, encoding: str) -> bytes:
    """Some proxies compress responses although the request does not allow it."""
    if not content or encoding.lower() in ("", "identity"):
        return content
    try:
        return gzip.decompress(content)
    except (OSError, EOFError, zlib.error) as error:
        raise ConnectionError(
            f"cannot decode the Content-Encoding {encoding} as gzip ({error}); make the proxy honor Accept-Encoding"
        ) from None


class Connection(asyncio.Protocol):
    """Parses data as it arrives. A `StreamReader` would discard a rejection that is followed by a reset."""

    _transport: asyncio.Transport

    def __init__(self) -> None:
        self.used_at = monotonic()
        self._codec = Codec()
        self._outcome: asyncio.Future[Response | Exception] | None = None
        self._closed = False

    @property
    def reusable(self) -> bool:
        return self._codec.reusable and not self._closed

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
        self._outcome, self.used_at = None, monotonic()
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
