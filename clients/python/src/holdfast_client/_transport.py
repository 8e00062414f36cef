"""Sends a request to one node after another, with the same idempotency key, until its outcome is definite."""

import asyncio
import math
import random
import ssl
import uuid
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import KW_ONLY, dataclass, field
from time import monotonic
from typing import NamedTuple

import httpx

from ._config import Config
from ._errors import (
    ConfigurationError,
    HoldfastError,
    OutcomeUnknownError,
    UnavailableError,
    closed_error,
    from_problem,
)
from ._values import Json, encode

TRANSIENT = (408, 500, 502, 503, 504)
_IDLE_CONNECTIONS_MAX = 32
_AVOID_SECONDS = 60


@dataclass
class Route:
    """Remembers the node that serves a queue without a further hop."""

    leader: str | None = None


@dataclass
class Request:
    method: str
    path: str
    body: object = None
    _: KW_ONLY
    query: Json | None = None
    headers: Mapping[str, str] = field(default_factory=dict)
    retry_headers: Mapping[str, str] = field(default_factory=dict)
    accept: tuple[str, ...] = ()
    """The problem codes that count as results."""
    wait: float = 0
    """How long the node may block."""
    timeout: float = math.inf
    route: Route = field(default_factory=Route)
    key: str = field(default_factory=lambda: uuid.uuid4().hex)
    uncertain: bool = False
    """Whether a failed attempt may have taken effect."""


@dataclass(eq=False)
class _Node:
    url: str
    name: str | None = None
    failed_at: float = -math.inf
    # Each has one connection. A shared pool takes quadratic time, and can leak the slots of cancelled requests.
    idle: list[httpx.AsyncHTTPTransport] = field(default_factory=list)

    async def disconnect(self) -> None:
        while self.idle:
            await self.idle.pop().aclose()


class _Failure(NamedTuple):
    detail: str
    misconfigured: bool = False
    retry_after: float = 0


class Transport:
    def __init__(self, config: Config) -> None:
        self.closed = False
        self._config = config
        self._nodes = [_Node(url) for url in random.sample(config.urls, len(config.urls))]
        self._attempts: set[asyncio.Timeout] = set()

    async def json(self, request: Request) -> Json:
        response = await self.send(request)
        return response.json() if response.content else {}

    async def send(self, request: Request) -> httpx.Response:
        if request.body is not None:
            request.body = encode(request.body)
        timeout = min(request.timeout, self._config.timeout)
        deadline = monotonic() + timeout + request.wait
        backoff = 0.05
        while True:
            misconfigured = True
            for node in self._order(request.route):
                # A frozen node accepts connections, so an attempt must leave time for the others.
                outcome = await self._attempt(node, request, min(timeout / 3, deadline - monotonic()) + request.wait)
                if isinstance(outcome, httpx.Response):
                    return outcome
                failure = outcome
                misconfigured &= failure.misconfigured
                if failure.retry_after:
                    break
                node.failed_at = monotonic()
                await node.disconnect()
                if deadline - monotonic() < timeout / 10:
                    misconfigured = False
                    break
            pause = failure.retry_after + backoff * random.uniform(0.5, 1.5)
            # An attempt with hardly any time would only make the outcome uncertain.
            if misconfigured or deadline - monotonic() - pause < timeout / 10:
                raise _give_up(request, f"{node.url} {failure.detail}", misconfigured)
            await asyncio.sleep(pause)
            backoff = min(2 * backoff, 1)

    def _order(self, route: Route) -> list[_Node]:
        nodes = sorted(self._nodes, key=lambda node: node.failed_at)
        if route.leader:  # the leader, or else a node that may turn out to be it
            limit = monotonic() - _AVOID_SECONDS
            nodes.sort(key=lambda node: (max(node.failed_at, limit), node.name != route.leader, bool(node.name)))
        return nodes

    async def _attempt(self, node: _Node, request: Request, timeout: float) -> httpx.Response | _Failure:
        if self.closed:
            raise closed_error()
        limit = asyncio.timeout(timeout)
        self._attempts.add(limit)
        try:
            async with limit:
                key = await self._key()
                response = await self._exchange(node, request, key)
                if response.status_code == 401 and (rotated := await self._key()) != key:
                    response = await self._exchange(node, request, rotated)
        except httpx.LocalProtocolError as error:
            raise ValueError(f"the request is invalid: {error}") from None
        except httpx.ConnectError as error:
            cause = _root_cause(error)
            never_connected = not any(each.name for each in self._nodes)
            untrusted = isinstance(cause, ssl.SSLCertVerificationError)
            return _Failure(f"cannot be reached ({cause!r})", never_connected or untrusted)
        except (httpx.RequestError, OSError) as error:
            request.uncertain = True
            return _Failure(f"did not respond ({error!r})")
        finally:
            self._attempts.discard(limit)
        return _classify(node, request, response)

    async def _key(self) -> str:
        source = self._config.key
        try:
            return await asyncio.to_thread(source) if callable(source) else source
        except Exception as error:
            raise httpx.ConnectError("the source of the key failed") from error

    async def _exchange(self, node: _Node, request: Request, key: str) -> httpx.Response:
        headers = {"Holdfast-Routing": "forward", **request.headers}
        if request.uncertain:
            headers.update(request.retry_headers)
        if request.method != "GET":
            headers["Idempotency-Key"] = request.key
        if key:
            headers["Authorization"] = f"Bearer {key}"
        data = None
        if request.body is not None:
            content = encode(request.body)
            data, headers["Content-Type"] = content.data, content.content_type
        url = f"{node.url}/api/v1/{request.path}"
        encoded = httpx.Headers(headers, encoding="utf-8")
        outgoing = httpx.Request(request.method, url, params=request.query or None, headers=encoded, content=data)
        connection = node.idle.pop() if node.idle else httpx.AsyncHTTPTransport(verify=self._config.tls)
        reusable = False
        try:
            response = await connection.handle_async_request(outgoing)
            await response.aread()
            reusable = len(node.idle) < _IDLE_CONNECTIONS_MAX and not self.closed
            return response
        finally:
            if reusable:
                node.idle.append(connection)
            else:
                await connection.aclose()

    async def close(self) -> None:
        self.closed = True
        for attempt in self._attempts:
            if not attempt.expired():
                attempt.reschedule(0)
        for node in self._nodes:
            await node.disconnect()


def _classify(node: _Node, request: Request, response: httpx.Response) -> httpx.Response | _Failure:
    """Returns a result or a failure to retry, and raises a final rejection."""
    status, headers = response.status_code, response.headers
    from_node = "Holdfast-Node" in headers
    problem = {"detail": f"status {status} is not from a Holdfast node"}
    if 300 <= status < 400:
        return _Failure(f"redirects to {headers.get('Location')}, but redirects are not followed", misconfigured=True)
    if from_node:
        node.name = headers["Holdfast-Node"]
        request.route.leader = headers.get("Holdfast-Queue-Leader")
        if status < 300:
            return response
        with suppress(ValueError):
            problem = response.json()
    error = from_problem(status, problem)
    if error.code in request.accept:
        return response
    detail = f"responded: {error}"
    if status == 429 and headers.get("Retry-After", "").isdecimal() and "Idempotency-Replayed" not in headers:
        return _Failure(detail, retry_after=int(headers["Retry-After"]))
    if status in TRANSIENT or (status >= 500 and not from_node):
        request.uncertain |= status >= 500 and not (status == 503 and from_node)
        return _Failure(detail)
    if from_node or status in (400, 413, 414, 429, 431):
        raise error
    request.uncertain |= status < 300
    return _Failure(detail, misconfigured=True)


def _give_up(request: Request, detail: str, misconfigured: bool) -> HoldfastError:
    message = f"{request.method} {request.path} failed: {detail}"
    # An unused session expires harmlessly.
    if request.uncertain and request.method != "GET" and request.path != "sessions":
        return OutcomeUnknownError(f"{message}; it may have taken effect, so check the state", "outcome-unknown")
    if misconfigured:
        return ConfigurationError(f"{message}; check the addresses and certificates", "unavailable")
    return UnavailableError(f"{message}; check that a majority of the nodes is running", "unavailable")


def _root_cause(error: BaseException) -> BaseException:
    while not isinstance(error, ssl.SSLError) and (cause := error.__cause__ or error.__context__):
        error = cause
    return error
