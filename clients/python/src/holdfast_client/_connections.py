"""Opens and reuses the connections to one URL. Calls and heartbeats connect in the same way."""

import asyncio
import ipaddress
import math
import posixpath
import socket
import ssl
from contextlib import suppress
from dataclasses import dataclass
from importlib import import_module
from itertools import zip_longest
from time import monotonic
from typing import Any, NamedTuple
from urllib.parse import quote, urlsplit

from ._http import Connection, DraftRequest, Response, WireRequest
from ._runtime import completion, race
from ._threads import submit_native

_NEXT_ADDRESS_SECONDS = 0.25


class _Address(NamedTuple):
    family: int
    location: Any


@dataclass
class Progress:
    """How far an attempt has got."""

    address: _Address | None = None
    """Set once it has a connection, and can therefore have been sent."""


class Endpoint:
    """A URL, and the failures of its addresses. It is shared between threads."""

    def __init__(self, url: str, tls: ssl.SSLContext) -> None:
        parts = urlsplit(url)
        self.failed_at = -math.inf
        self._tls = tls if parts.scheme == "https" else None
        self._host = _ascii_name(parts.hostname or "")
        default_port = 443 if self._tls else 80
        self._port = parts.port or default_port
        host = f"[{self._host}]" if ":" in self._host else self._host
        self._authority = host if self._port == default_port else f"{host}:{self._port}"
        prefix = posixpath.normpath(parts.path).rstrip("/") if "/." in parts.path else parts.path
        self._prefix = quote(prefix, safe="/%:;=,+!$&'()*")
        self._failures: dict[_Address, float] = {}
        self.served: tuple[_Address, float] | None = None
        """The address and the time of the latest response on a pooled connection."""

    def request(self, method: str, target: str, headers: dict[str, str], body: bytes) -> DraftRequest:
        headers = {"Host": self._authority, **headers}
        if body or method not in ("GET", "DELETE"):
            headers["Content-Length"] = str(len(body))
        return DraftRequest(method, self._prefix + target, headers, body)

    def avoid(self, progress: Progress) -> None:
        """Retires the idle connections, which have probably failed too, and makes new ones try that address last.

        A failure to connect retires none. During an outage of the DNS, for example, heartbeats have no other way.
        """
        if progress.address:
            self.failed_at = self._failures[progress.address] = monotonic()

    async def connect(self) -> tuple[_Address, Connection]:
        addresses = await self._look_up()
        failures = self._failures = {each: self._failures.get(each, -math.inf) for each in addresses}
        attempts = map(self._connect_to, sorted(addresses, key=failures.__getitem__))
        return await race(attempts, _NEXT_ADDRESS_SECONDS, discard=lambda opened: opened[1].close())

    def reconnect(self, age_max: float, timeout: float) -> tuple[socket.socket, Progress] | None:
        """Opens a blocking connection to the address that has responded within `age_max`, if there is one."""
        if not self.served or self.served[1] <= max(self.failed_at, monotonic() - age_max):
            return None
        address, deadline = self.served[0], monotonic() + timeout
        stream = socket.socket(address.family, socket.SOCK_STREAM, socket.IPPROTO_TCP)
        try:
            stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            stream.settimeout(timeout)
            stream.connect(address.location)
            if not self._tls:
                return stream, Progress(address)
            stream.settimeout(max(deadline - monotonic(), 0.001))
            self._tls.set_alpn_protocols(["http/1.1"])
            return self._tls.wrap_socket(stream, server_hostname=self._host), Progress(address)
        except BaseException:
            self._failures[address] = monotonic()
            stream.close()
            raise

    async def _look_up(self) -> list[_Address]:
        """Returns the addresses with alternating families, so that one family without a route costs little time."""
        if "%" not in self._host:
            with suppress(ValueError):
                family = socket.AF_INET if ipaddress.ip_address(self._host).version == 4 else socket.AF_INET6
                return [_Address(family, (self._host, self._port))]
        rows = submit_native(lambda: socket.getaddrinfo(self._host, self._port, type=socket.SOCK_STREAM))
        await completion(rows)
        families: dict[int, list[_Address]] = {}
        for row in rows.result():
            families.setdefault(row[0], []).append(_Address(row[0], row[4]))
        return [address for rank in zip_longest(*families.values()) for address in rank if address]

    async def _connect_to(self, address: _Address) -> tuple[_Address, Connection]:
        loop = asyncio.get_running_loop()
        plain = socket.socket(address.family, socket.SOCK_STREAM, socket.IPPROTO_TCP)
        try:
            plain.setblocking(False)
            await loop.sock_connect(plain, address.location)
        except BaseException:
            self._failures[address] = monotonic()
            plain.close()
            raise
        try:
            if self._tls:
                self._tls.set_alpn_protocols(["http/1.1"])  # a library that shares the context may have added HTTP/2
            name = self._host if self._tls else None
            _, connection = await loop.create_connection(Connection, sock=plain, ssl=self._tls, server_hostname=name)
        except BaseException:
            self._failures[address] = monotonic()
            raise
        return address, connection


def _ascii_name(host: str) -> str:
    if not host.isascii():
        with suppress(ImportError, UnicodeError):  # the built-in codec follows an older standard, which changes "ß"
            return str(import_module("idna").encode(host).decode())
    return host.encode("idna").decode()


class ConnectionPool:
    """The idle connections of one event loop to one endpoint."""

    def __init__(self, endpoint: Endpoint, idle_seconds: float) -> None:
        self._endpoint, self._idle_seconds = endpoint, idle_seconds
        self._idle: list[tuple[_Address, Connection]] = []
        self._closed = False

    async def exchange(self, request: WireRequest, progress: Progress) -> Response:
        address, connection = self._take() or await self._endpoint.connect()
        progress.address = address
        try:
            response = await connection.exchange(request)
            self._endpoint.served = address, connection.used_at
            return response
        finally:
            if connection.reusable and not self._closed:
                self._idle.append((address, connection))
            else:
                connection.close()

    def _take(self) -> tuple[_Address, Connection] | None:
        oldest = max(self._endpoint.failed_at, monotonic() - self._idle_seconds)
        while self._idle:
            address, connection = self._idle.pop()
            if connection.reusable and connection.used_at > oldest:
                return address, connection
            connection.close()
        return None

    def close(self) -> None:
        """Closes the idle connections. A later exchange uses one of its own."""
        self._closed = True
        while self._idle:
            self._idle.pop()[1].close()
