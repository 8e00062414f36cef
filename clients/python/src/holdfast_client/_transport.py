"""Sends a request to one node after another, with the same idempotency key, until its outcome is definite."""

import asyncio
import math
import random
import re
import ssl
import sys
import uuid
from collections.abc import Awaitable, Callable, Collection, Mapping
from contextlib import suppress
from dataclasses import KW_ONLY, dataclass, field
from enum import Enum, auto
from time import monotonic
from typing import NamedTuple
from urllib.parse import quote

from ._admission import Admission, Slot
from ._config import Config
from ._connections import ConnectionPool, Endpoint, Progress
from ._errors import (
    ConfigurationError,
    HoldfastError,
    OutcomeUnknownError,
    UnavailableError,
    closed_error,
    from_problem,
)
from ._http import DraftRequest, Response, WireRequest
from ._runtime import in_pool
from ._values import Content, Json, as_json, as_text

TRANSIENT = (408, 500, 502, 503, 504)
_AVOID_SECONDS = 60
IDLE_SECONDS = 5
"""Shorter than the idle timeouts of nodes and proxies, which could otherwise close a connection as it is reused."""

_CERTIFICATE_ALERT = re.compile("alert [a-z ]*(certificate|unknown ca)")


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
    spent: float = 0
    """The part of the timeout that an attempt on the caller's thread has used."""
    route: Route = field(default_factory=Route)
    lane: Lane = Lane.CALL
    outlives_client: bool = False
    read_only: bool = False
    """Whether it changes nothing, although it is no GET."""
    entries: Collection[str] | None = ()
    """The stored keys of the cache entries that it reads or writes; None for all."""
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
class Node:
    url: str
    endpoint: Endpoint
    name: str | None = None
    failed_at: float = -math.inf

    def avoid(self, progress: Progress) -> None:
        self.failed_at = monotonic()
        self.endpoint.avoid(progress)


class Failure(NamedTuple):
    detail: str
    misconfigured: bool = False
    retry_after: float = 0
    problem: HoldfastError | None = None


class _KeySourceError(OSError):
    """The application's source of the key has failed."""


class Transport:
    def __init__(self, config: Config) -> None:
        self.closed = False
        self.config = config
        self.nodes = [Node(url, Endpoint(url, config.tls)) for url in random.sample(config.urls, len(config.urls))]
        self.latest_key = "" if callable(config.key) else config.key
        self._pools = {node: ConnectionPool(node.endpoint, IDLE_SECONDS) for node in self.nodes}
        self._attempts: set[asyncio.Timeout] = set()
        self._lanes = {lane: Admission(asyncio.Semaphore(config.requests_max)) for lane in Lane}
        self._lanes[Lane.POLL] = Admission(asyncio.Semaphore(sys.maxsize))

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
        timeout = min(request.timeout, self.config.timeout)
        deadline = monotonic() + timeout + request.wait - request.spent
        backoff, failure = 0.05, Failure("no node served the requests ahead of it")
        while True:
            deadline += await slot.acquire()
            if deadline - monotonic() < timeout / 10:
                raise _give_up(request, failure, misconfigured=False) from failure.problem
            request.sent = request.sent or monotonic()
            misconfigured = True
            for node in self.order(request.route):
                # A frozen node accepts connections, so an attempt must leave time for the others.
                outcome = await self._attempt(node, request, min(timeout / 3, deadline - monotonic()) + request.wait)
                if isinstance(outcome, Response):
                    return outcome
                failure = outcome._replace(detail=f"{node.url} {outcome.detail}")
                misconfigured &= failure.misconfigured
                if failure.retry_after:
                    break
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

    def order(self, route: Route) -> list[Node]:
        nodes = sorted(self.nodes, key=lambda node: node.failed_at)
        if route.leader:  # the leader, or else a node that may turn out to be it
            limit = monotonic() - _AVOID_SECONDS
            nodes.sort(key=lambda node: (max(node.failed_at, limit), node.name != route.leader, bool(node.name)))
        return nodes

    async def _attempt(self, node: Node, request: Request, timeout: float) -> Response | Failure:
        if self.closed and not request.outlives_client:
            raise closed_error()
        limit, progress = asyncio.timeout(timeout), Progress()
        self._attempts.add(limit)
        try:
            async with limit:
                outcome = await attempt(node, self._pools[node], request, progress, await self.key(), self.key)
        except OSError as error:
            outcome = failure_of(error, progress, has_connected=any(each.name for each in self.nodes))
        finally:
            self._attempts.discard(limit)
        if isinstance(outcome, Failure) and not outcome.retry_after:
            node.avoid(progress)
        return outcome

    async def key(self) -> str:
        if callable(source := self.config.key):
            try:
                self.latest_key = await in_pool(source)
            except Exception as error:
                raise _KeySourceError from error
        return self.latest_key

    def close(self) -> None:
        self.closed = True
        for limit in self._attempts:
            if not limit.expired():
                limit.reschedule(0)
        for pool in self._pools.values():
            pool.close()


async def attempt(
    node: Node,
    pool: ConnectionPool,
    request: Request,
    progress: Progress,
    key: str,
    current_key: Callable[[], Awaitable[str]],
) -> Response | Failure:
    """Sends the request, and once more if the key was rotated. Raises an `OSError` if there is no response."""
    response = await _exchange(pool, request, draft(node, request, key).checked(), progress)
    if response.status == 401 and (rotated := await current_key()) != key:
        progress.address = None
        response = await _exchange(pool, request, draft(node, request, rotated).checked(), progress)
    return classify(node, request, response)


async def _exchange(pool: ConnectionPool, request: Request, outgoing: WireRequest, progress: Progress) -> Response:
    try:
        return await pool.exchange(outgoing, progress)
    except BaseException as error:
        request.uncertain |= bool(progress.address) and not _rejects_certificate(error)
        raise


def _rejects_certificate(error: BaseException) -> bool:
    """With TLS 1.3, this failure of the handshake arrives after the request was written. The peer does not read it."""
    return isinstance(error, ssl.SSLError) and bool(_CERTIFICATE_ALERT.search(str(error)))


def failure_of(error: OSError, progress: Progress, has_connected: bool) -> Failure:
    """Describes an attempt without a response. A client that has connected before waits for a refusal to end."""
    if isinstance(error, _KeySourceError):
        detail = f"was not called, because the source of the key failed ({error.__cause__!r})"
        return Failure(detail, misconfigured=not has_connected)
    if _rejects_certificate(error):
        detail = f"requires a client certificate that it trusts ({error!r}); pass a context with one as tls="
        return Failure(detail, misconfigured=True)
    if progress.address:
        return Failure(f"did not respond ({error!r})")
    untrusted = isinstance(error, ssl.SSLCertVerificationError)
    interrupted = isinstance(error, TimeoutError | ConnectionResetError | ConnectionAbortedError | ssl.SSLEOFError)
    transient = interrupted or "alert internal error" in str(error)
    return Failure(f"cannot be reached ({error!r})", misconfigured=untrusted or not (has_connected or transient))


def draft(node: Node, request: Request, key: str) -> DraftRequest:
    headers = {"Accept-Encoding": "identity", **request.headers}
    if request.uncertain:
        headers.update(request.retry_headers)
    # Reads are never redirected, and the routing header would keep a cache hit off a node's fast path.
    if request.method != "GET":
        headers["Holdfast-Routing"] = "forward"
        headers["Idempotency-Key"] = request.key
    if key:
        headers["Authorization"] = f"Bearer {key}"
    data = b""
    if request.body is not None:
        content = request.body = request.body if isinstance(request.body, Content) else as_json(request.body)
        data, headers["Content-Type"] = content.data, content.content_type
    return node.endpoint.request(request.method, request.target, headers, data)


def classify(node: Node, request: Request, response: Response) -> Response | Failure:
    """Returns a result or a failure to retry, and raises a final rejection."""
    status, headers = response.status, response.headers
    from_node = "holdfast-node" in headers
    problem = {"detail": f"status {status} is not from a Holdfast node"}
    if 300 <= status < 400:
        return Failure(f"redirects to {headers.get('location')}, but redirects are not followed", misconfigured=True)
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
        return Failure(detail, retry_after=int(headers["retry-after"]), problem=error)
    if status in TRANSIENT or (status >= 500 and not from_node):
        request.uncertain |= status >= 500 and not (status == 503 and from_node)
        return Failure(detail, problem=error if from_node else None)
    if from_node or status in (400, 413, 414, 429, 431):
        raise error
    request.uncertain |= status < 300
    return Failure(detail, misconfigured=True)


def _give_up(request: Request, failure: Failure, misconfigured: bool) -> HoldfastError:
    message = f"{request.method} {request.path} failed: {failure.detail}"
    # An unused session expires harmlessly.
    if request.uncertain and request.method != "GET" and not request.read_only and request.path != "sessions":
        return OutcomeUnknownError(f"{message}; it may have taken effect, so check the state", "outcome-unknown")
    if misconfigured:
        return ConfigurationError(f"{message}; check the addresses and certificates", "unavailable")
    # A problem such as a full queue names its own remedy.
    if failure.problem and failure.problem.code not in ("no-leader", "outcome-unknown"):
        return UnavailableError(message, "unavailable")
    return UnavailableError(f"{message}; check that a majority of the nodes is running", "unavailable")
