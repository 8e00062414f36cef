"""A session with its keepalives and event feed, and the claims that depend on it."""

import asyncio
import math
import os
import uuid
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from time import monotonic

from ._errors import OUTAGES, GrantLostError, HoldfastError, NotAllowedError
from ._heartbeat import HeartbeatChannel
from ._runtime import log, private_loop, spawn, wait_for
from ._threads import Cancellation, Promise, Wakeup, start_native_thread
from ._transport import Lane, Request, Transport
from ._values import Json, segment

RETRY_SECONDS = 0.25
_FEED_SECONDS = 5
_FEED_GRACE_SECONDS = 1
_LISTED_HOLDERS_MAX = 100
_EVENTS = (
    "lock.lost,lock.granted,lock.wait-ended,semaphore.lost,semaphore.granted,semaphore.wait-ended,"
    "election.lost,election.elected,election.wait-ended"
)


class Session:
    """Usable for four fifths of the TTL after the last confirmed keepalive was sent, and never again afterwards."""

    def __init__(self, transport: Transport, opened: Json, sent: float) -> None:
        self.id: str = opened["session"]
        self.transport = transport
        self.claims: dict[str, Claim] = {}
        self.ended = asyncio.Event()
        self.ticket_reads = asyncio.Semaphore(4)  # many waiters must not crowd out a release
        self.feed_deadline = -math.inf
        """When the feed counts as stalled, unless it responds again."""
        self._waiters: dict[str, dict[Claim, None]] = {}
        self._pid = os.getpid()
        self._ttl: float = opened["ttlMillis"] / 1000
        self._confirmed = sent
        self._expired = False
        self._wakeup = Wakeup()
        self._tasks = [spawn(self._watch_deadline()), spawn(self._follow_feed())]
        start_native_thread("holdfast-keepalive", self._keep_alive)

    @property
    def inherited(self) -> bool:
        return self._pid != os.getpid()

    @property
    def alive(self) -> bool:
        if self._remaining() <= 0:
            self._expired = True  # final, even if the keepalive thread is about to record a confirmation
        return not self._expired and not self.ended.is_set() and not self.inherited

    def _remaining(self) -> float:
        return self._confirmed + self._ttl * 0.8 - monotonic()

    def end(self, reason: str) -> None:
        self.ended.set()
        self._wakeup.notify()
        for claim in list(self.claims.values()):
            claim.lose(reason)
        for task in self._tasks:
            task.cancel()

    @contextmanager
    def waiting(self, claim: "Claim") -> Iterator[Collection["Claim"]]:
        """Encloses a wait, and yields all claims that wait for the same grant, oldest first."""
        waiters = self._waiters.setdefault(claim.path, {})
        waiters[claim] = None
        try:
            yield waiters
        finally:
            del waiters[claim]
            if not waiters:
                del self._waiters[claim.path]

    async def send(self, request: Request) -> Json:
        try:
            return await self.transport.json(request)
        except HoldfastError as error:
            if error.code == "session-gone":
                self.end("the session has ended")
            raise

    async def deliver(self, request: Request) -> Json:
        """Retries a request for as long as the session is alive."""
        request.lane = Lane.FOLLOW_UP
        while True:
            try:
                return await self.send(request)
            except HoldfastError as error:
                if not self.alive or not (isinstance(error, OUTAGES) or error.status == 401):
                    raise
            await asyncio.sleep(RETRY_SECONDS)

    def _keep_alive(self) -> None:
        channel, reason = HeartbeatChannel(self.transport), "no node confirmed the session in time"
        while self._await_keepalive():
            try:
                request = Request("POST", f"sessions/{self.id}/keepalive")
                sent = channel.send(request, self._ttl / 30, self._remaining()).sent
                if self.alive:
                    self._confirmed = sent
            except Exception as error:
                if isinstance(error, HoldfastError) and error.code == "session-gone":
                    reason = "the session has ended"
                    break
                log.warning("a keepalive failed: %s", error)
        if not self.ended.is_set():
            for claim in self.claims.copy().values():  # at once, because the private loop may be far behind
                claim.lose(reason)
            private_loop().call_soon_threadsafe(self.end, reason)
        channel.close()

    def _await_keepalive(self) -> bool:
        due = self._confirmed + min(self._ttl / 3, 60) - monotonic()
        self._wakeup.wait(min(max(due, min(RETRY_SECONDS, self._ttl / 40)), self._remaining()))
        return self.alive

    async def _watch_deadline(self) -> None:
        """Reports the loss even while the keepalive thread waits for a node."""
        while self.alive:
            await asyncio.sleep(self._remaining())
        self.end("no node confirmed the session in time")

    async def _follow_feed(self) -> None:
        since = "oldest"
        while self.alive:
            wait = 0 if since == "oldest" else _FEED_SECONDS
            query = {"types": _EVENTS, "waited": True, "since": since, "wait": f"{wait}s"}
            try:
                request = Request("GET", f"sessions/{self.id}/events", query=query, wait=wait, lane=Lane.POLL)
                page = await self.send(request)
                for event in page["events"]:
                    if claim := self.claims.get(event.get("owner") or event.get("candidate")):
                        claim.changed.set()
                        if event["type"].endswith(".lost"):
                            claim.lose(f"the server revoked it ({event.get('cause')})")
                if since == "oldest":  # only now, so that no second gap can follow unnoticed
                    await self._read_claims()
                since, self.feed_deadline = page["last"], monotonic() + _FEED_SECONDS + _FEED_GRACE_SECONDS
            except HoldfastError as error:
                log.debug("cannot read the session's events: %s", error)
                if error.code == "events-compacted":
                    since = "oldest"
                await wait_for(self.ended, _FEED_SECONDS if isinstance(error, NotAllowedError) else RETRY_SECONDS)

    async def _read_claims(self) -> None:
        for claim in list(self.claims.values()):
            claim.changed.set()
            if claim.token:
                holders = await claim.read_holders()
                if claim.owner not in holders and len(holders) < _LISTED_HOLDERS_MAX:
                    claim.lose("the server revoked it")


@dataclass(frozen=True)
class Primitive:
    """The words in which the requests of locks, semaphores and elections differ."""

    collection: str
    acquire: str = "acquire"
    release: str = "release"
    owner: str = "owner"
    token: str = "token"


LOCK = Primitive("locks")
SEMAPHORE = Primitive("semaphores")
ELECTION = Primitive("elections", "campaign", "resign", "candidate", "term")


class Claim:
    """One acquisition, from before its request, which its events can overtake, until its release or loss."""

    def __init__(self, session: Session, primitive: Primitive, name: str) -> None:
        self.session, self.primitive, self.name = session, primitive, name
        self.path = f"{primitive.collection}/{segment(name)}"
        self.owner = f"{os.getpid()}-{uuid.uuid4().hex[:16]}"
        self.token = ""
        self.lease_end = math.inf
        self.released = False
        self.entrants: list[object] = []  # the thread or task in its `with` block comes first
        self.changed = asyncio.Event()
        self.cancelled = Cancellation()
        self.loss: Promise[GrantLostError] = Promise()
        self.loss.when_done(self.cancelled.set)
        self._timer: asyncio.TimerHandle | None = None
        session.claims[self.owner] = self

    def check(self) -> bool:
        """Reads the clock, because the process may have been paused. Like `lose`, it is safe on any thread."""
        if self.session.inherited:
            return False
        if not self.session.alive:
            self.lose("no node confirmed the session in time")
        if monotonic() >= self.lease_end:
            self.lose("its lease has expired")
        return not self.released and not self.loss.done()

    def lose(self, reason: str) -> None:
        if not self.released and not self.loss.done():
            self.loss.complete(lambda: GrantLostError(f"{self.name} was lost: {reason}", "grant-lost"))
            private_loop().call_soon_threadsafe(self.forget)

    def lease_until(self, end: float) -> None:
        if self._timer:
            self._timer.cancel()
        self.lease_end = end
        self._timer = private_loop().call_at(end, self.lose, "its lease has expired")

    def forget(self) -> None:
        self.session.claims.pop(self.owner, None)
        self.changed.set()
        if self._timer:
            self._timer.cancel()

    def request(self, action: str, **body: object) -> Request:
        body |= {"session": self.session.id, self.primitive.token: self.token}
        if self.primitive is not ELECTION:
            body["owner"] = self.owner
        return Request("POST", f"{self.path}/{action}", body, lane=Lane.FOLLOW_UP)

    async def read_holders(self) -> dict[str, str]:
        """Returns the tokens by owner."""
        state = await self.session.deliver(Request("GET", self.path, accept=("semaphore-unknown",)))
        holders = [state["leader"]] if state.get("leader") else state.get("holders", [])
        return {holder[self.primitive.owner]: holder[self.primitive.token] for holder in holders}

    async def release(self) -> HoldfastError | None:
        """Returns the error, because nobody may be waiting for it any longer."""
        try:
            await self.session.deliver(self.request(self.primitive.release))
        except HoldfastError as error:
            return None if isinstance(error, OUTAGES) else error
        finally:
            self.forget()
        return None
