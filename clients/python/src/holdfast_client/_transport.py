"""Sends a request to one node after another, with the same idempotency key, until its outcome is definite."""

import asyncio
import math
import random
import ssl
import sys
import uuid
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import KW_ONLY, dataclass, field
from enum import Enum, auto
from time import monotonic
from typing import NamedTuple
from urllib.parse import quote

from ._admission import Admission, Slot
from ._config import Config
from ._errors import (
    ConfigurationError,
    HoldfastError,
    OutcomeUnknownError,
    UnavailableError,
    closed_error,
    from_problem,
)
from ._http import BlockingConnection, Connection, Endpoint, Response, WireRequest
from ._runtime import in_pool
from ._threads import callback_pool
from ._values import Content, Json, as_json, as_text

TRANSIENT = (408, 500, 502, 503, 504)
_AVOID_SECONDS = 60


class Lane(Enum):
    """Each lane admits `requests_max` requests at once, so that a burst in one does not delay the others."""

    CALL = auto()
    ACQUISITION = auto()
    FOLLOW_UP = auto()
    """Keeps or ends something that the client already has, such as a grant or a delivery."""
    FILL = auto()
    FILL_WAIT = auto()
    POLL = auto()
    """Unlimited, because the number of sessions, handlers and watches bounds it."""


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
    lane: Lane = Lane.CALL
    outlives_client: bool = False
    key: str = field(default_factory=lambda: uuid.uuid4().hex)
    sent: float = 0
    """When it was first admitted, or 0."""
    uncertain: bool = False
    """Whether a failed attempt may have taken effect."""

    @property
    def line(self) -> str:
        """What takes turns within a lane: a queue, cache or lock, or the key whose load is awaited."""
        return self.path if self.lane is Lane.FILL_WAIT else "/".join(self.path.split("/")[:2])

    @property
    def target(self) -> str:
        pairs = (self.query or {}).items()
        query = "&".join(f"{quote(name, safe='')}={quote(as_text(name, value), safe='')}" for name, value in pairs)
        return f"/api/v1/{self.path}{query and '?'}{query}"


@dataclass(eq=False)
class _Node:
    url: str
    endpoint: Endpoint
    name: str | None = None
    failed_at: float = -math.inf
    idle: list[Connection] = field(default_factory=list)

    async def connect(self) -> Connection:
        while self.idle:
            if (connection := self.idle.pop()).reusable:
                return connection
            connection.close()
        return await Connection.open(self.endpoint)

    def disconnect(self) -> None:
        while self.idle:
            self.idle.pop().close()


class _Failure(NamedTuple):
    detail: str
    misconfigured: bool = False
    retry_after: float = 0
    problem: HoldfastError | None = None


class _ConnectError(Exception):
    """An attempt failed before anything was sent."""


class Transport:
    def __init__(self, config: Config) -> None:
        self.closed = False
        self._config = config
        self._nodes = [_Node(url, Endpoint(url, config.tls)) for url in random.sample(config.urls, len(config.urls))]
        self._attempts: set[asyncio.Timeout] = set()
        self._lanes = {lane: Admission(asyncio.Semaphore(config.requests_max)) for lane in Lane}
        self._lanes[Lane.POLL] = Admission(asyncio.Semaphore(sys.maxsize))
        self._latest_key = "" if callable(config.key) else config.key

    async def json(self, request: Request) -> Json:
        result: Json = (await self.send(request)).json()
        return result

    async def send(self, request: Request) -> Response:
        # A repetition must arrive while the server remembers its idempotency key.
        admission = self._lanes[Lane.FOLLOW_UP if request.sent and request.lane is not Lane.POLL else request.lane]
        slot = Slot(admission, request.line)
        try:
            response = await self._retry(request, slot)
        except HoldfastError as error:
            if error.status:
                admission.served_at = monotonic()
            raise
        finally:
            slot.release()
        admission.served_at = monotonic()
        return response

    async def _retry(self, request: Request, slot: Slot) -> Response:
        timeout = min(request.timeout, self._config.timeout)
        deadline = monotonic() + timeout + request.wait
        backoff, failure = 0.05, _Failure("no node served the requests ahead of it")
        while True:
            deadline += await slot.acquire()
            if deadline - monotonic() < timeout / 10:
                raise _give_up(request, failure, misconfigured=False) from failure.problem
            request.sent = request.sent or monotonic()
            misconfigured = True
            for node in self._order(request.route):
                # A frozen node accepts connections, so an attempt must leave time for the others.
                outcome = await self._attempt(node, request, min(timeout / 3, deadline - monotonic()) + request.wait)
                if isinstance(outcome, Response):
                    return outcome
                failure = outcome._replace(detail=f"{node.url} {outcome.detail}")
                misconfigured &= failure.misconfigured
                if failure.retry_after:
                    break
                node.failed_at = monotonic()
                node.disconnect()
                if deadline - monotonic() < timeout / 10:
                    misconfigured = False
                    break
            pause = failure.retry_after + backoff * random.uniform(0.5, 1.5)
            # An attempt with hardly any time would only make the outcome uncertain.
            if misconfigured or deadline - monotonic() - pause < timeout / 10:
                raise _give_up(request, failure, misconfigured) from failure.problem
            if failure.retry_after and not request.uncertain:  # a full queue must not hold up other calls
                slot.release()
            await asyncio.sleep(pause)
            backoff = min(2 * backoff, 1)

    def _order(self, route: Route) -> list[_Node]:
        nodes = sorted(self._nodes, key=lambda node: node.failed_at)
        if route.leader:  # the leader, or else a node that may turn out to be it
            limit = monotonic() - _AVOID_SECONDS
            nodes.sort(key=lambda node: (max(node.failed_at, limit), node.name != route.leader, bool(node.name)))
        return nodes

    async def _attempt(self, node: _Node, request: Request, timeout: float) -> Response | _Failure:
        if self.closed and not request.outlives_client:
            raise closed_error()
        limit = asyncio.timeout(timeout)
        self._attempts.add(limit)
        try:
            async with limit:
                key = await self._key()
                response = await self._exchange(node, request, key)
                if response.status == 401 and (rotated := await self._key()) != key:
                    response = await self._exchange(node, request, rotated)
        except _ConnectError as error:
            never_connected = not any(each.name for each in self._nodes)
            untrusted = isinstance(error.__cause__, ssl.SSLCertVerificationError)
            return _Failure(f"{error} ({error.__cause__!r})", never_connected or untrusted)
        except OSError as error:
            return _Failure(f"did not respond ({error!r})")
        finally:
            self._attempts.discard(limit)
        return _classify(node, request, response)

    async def _key(self) -> str:
        if callable(source := self._config.key):
            try:
                self._latest_key = await in_pool(source)
            except Exception as error:
                raise _ConnectError("was not called, because the source of the key failed") from error
        return self._latest_key

    async def _exchange(self, node: _Node, request: Request, key: str) -> Response:
        outgoing = _prepare(node, request, key)
        try:
            connection = await node.connect()
        except OSError as error:
            raise _ConnectError("cannot be reached") from error
        try:
            return await connection.exchange(outgoing)
        except BaseException:
            request.uncertain = True
            raise
        finally:
            if connection.reusable and not self.closed:
                node.idle.append(connection)
            else:
                connection.close()

    def close(self) -> None:
        self.closed = True
        for attempt in self._attempts:
            if not attempt.expired():
                attempt.reschedule(0)
        for node in self._nodes:
            node.disconnect()


class HeartbeatChannel:
    """Sends the keepalives or extensions of one dedicated thread over a blocking connection.

    After each system call, a thread queues for the GIL behind all busy handlers. A heartbeat needs about five system
    calls here. On the private loop, it would also wait for those of every other request.
    """

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._connection: BlockingConnection | None = None

    def send(self, request: Request, timeout: float) -> Json:
        """Makes one attempt. After a failure, the next one goes to another node."""
        transport = self._transport
        node, timeout = transport._order(request.route)[0], min(timeout, transport._config.timeout / 3)
        try:
            response = self._exchange(node, request, timeout)
            if response.status == 401 and callable(source := transport._config.key):
                transport._latest_key = callback_pool().submit(source).wait(timeout)
                response = self._exchange(node, request, timeout)
            outcome = _classify(node, request, response)
        except OSError as error:
            outcome = _Failure(f"did not respond ({error!r})")
        if isinstance(outcome, _Failure):
            node.failed_at = monotonic()
            raise UnavailableError(f"{node.url} {outcome.detail}", "unavailable")
        result: Json = outcome.json()
        return result

    def _exchange(self, node: _Node, request: Request, timeout: float) -> Response:
        outgoing = _prepare(node, request, self._transport._latest_key)
        if self._connection and self._connection.endpoint is node.endpoint and self._connection.reusable:
            with suppress(ConnectionError, ssl.SSLError):  # the node may have closed it while it was idle
                return self._connection.exchange(outgoing, timeout)
        self.close()
        self._connection = BlockingConnection(node.endpoint, timeout)
        return self._connection.exchange(outgoing, timeout)

    def close(self) -> None:
        if self._connection:
            self._connection.close()
            self._connection = None


def _prepare(node: _Node, request: Request, key: str) -> WireRequest:
    headers = {"Holdfast-Routing": "forward", **request.headers}
    if request.uncertain:
        headers.update(request.retry_headers)
    if request.method != "GET":
        headers["Idempotency-Key"] = request.key
    if key:
        headers["Authorization"] = f"Bearer {key}"
    data = b""
    if request.body is not None:
        content = request.body = request.body if isinstance(request.body, Content) else as_json(request.body)
        data, headers["Content-Type"] = content.data, content.content_type
    return node.endpoint.request(request.method, request.target, headers, data)


def _classify(node: _Node, request: Request, response: Response) -> Response | _Failure:
    """Returns a result or a failure to retry, and raises a final rejection."""
    status, headers = response.status, response.headers
    from_node = "holdfast-node" in headers
    problem = {"detail": f"status {status} is not from a Holdfast node"}
    if 300 <= status < 400:
        return _Failure(f"redirects to {headers.get('location')}, but redirects are not followed", misconfigured=True)
    if from_node:
        node.name = headers["holdfast-node"]
        request.route.leader = headers.get("holdfast-queue-leader")
        if status < 300:
            return response
        with suppress(ValueError):
            problem = response.json()
    error = from_problem(status, problem)
    if error.code in request.accept:
        return response
    detail = f"responded: {error}"
    if status == 429 and headers.get("retry-after", "").isdecimal() and "idempotency-replayed" not in headers:
        return _Failure(detail, retry_after=int(headers["retry-after"]), problem=error)
    if status in TRANSIENT or (status >= 500 and not from_node):
        request.uncertain |= status >= 500 and not (status == 503 and from_node)
        return _Failure(detail, problem=error if from_node else None)
    if from_node or status in (400, 413, 414, 429, 431):
        raise error
    request.uncertain |= status < 300
    return _Failure(detail, misconfigured=True)


def _give_up(request: Request, failure: _Failure, misconfigured: bool) -> HoldfastError:
    message = f"{request.method} {request.path} failed: {failure.detail}"
    # An unused session expires harmlessly.
    if request.uncertain and request.method != "GET" and request.path != "sessions":
        return OutcomeUnknownError(f"{message}; it may have taken effect, so check the state", "outcome-unknown")
    if misconfigured:
        return ConfigurationError(f"{message}; check the addresses and certificates", "unavailable")
    # A problem such as a full queue names its own remedy.
    if failure.problem and failure.problem.code not in ("no-leader", "outcome-unknown"):
        return UnavailableError(message, "unavailable")
    return UnavailableError(f"{message}; check that a majority of the nodes is running", "unavailable")
