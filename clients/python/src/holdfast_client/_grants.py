import asyncio
import math
import threading
from collections.abc import Callable
from time import monotonic
from typing import Self

from ._acquisition import acquire
from ._callbacks import as_listener
from ._context import Context
from ._errors import GrantLostError, HoldfastError
from ._runtime import Resource, on_private_loop, spawn
from ._session import LOCK, Claim, Primitive
from ._values import Duration, Json, members, seconds, segment


class GrantState:
    """What blocking and asynchronous grants have in common. Nothing here sends a request."""

    _claim: Claim

    @property
    def name(self) -> str:
        return self._claim.name

    @property
    def token(self) -> int:
        """The fencing token; in an election, the term."""
        return int(self._claim.token)

    @property
    def held(self) -> bool:
        """Once false, it stays false."""
        return self._claim.check()

    @property
    def cancelled(self) -> threading.Event:
        """Set when work should stop: the grant is lost or released, or its candidacy is closing."""
        return self._claim.cancelled

    def __repr__(self) -> str:
        return f"<{type(self).__name__} {self.name!r} token={self.token} held={self.held}>"


def fence(guard: GrantState | None) -> dict[str, str]:
    if not guard:
        return {}
    if isinstance(guard, GrantState) and guard._claim.primitive is not LOCK:
        raise TypeError(f"guard must be the hold of a lock, but {guard.name} is a semaphore or an election")
    return {"If-Fence": f"lock={segment(guard.name)};token={guard.token}"}


def is_stop_request(error: object) -> bool:
    """Returns whether this is an exception such as `KeyboardInterrupt`, which no other error may replace."""
    return isinstance(error, BaseException) and not isinstance(error, Exception)


def thread_or_task() -> object:
    try:
        return asyncio.current_task() or threading.get_ident()
    except RuntimeError:
        return threading.get_ident()


class AsyncGrant(GrantState, Resource):
    """A lock, permits or leadership. A loss cancels the body of `async with`, which raises `GrantLostError`."""

    def __init__(self, claim: Claim, timeout: float) -> None:
        self._claim, self._timeout = claim, timeout
        self._body: asyncio.Task[object] | None = None
        self._interrupted = False
        self._depth = 0

    @classmethod
    async def _acquire(
        cls, context: Context, primitive: Primitive, name: str, wait: Duration | None, **options: object
    ) -> Self:
        @on_private_loop
        async def run() -> Self:
            claim = await acquire(context.process, primitive, name, wait, members(**options))
            return cls(claim, context.config.timeout)

        return await run()

    def on_lost(self, listener: Callable[[GrantLostError], object]) -> None:
        """Calls the listener once, on the current loop, if the grant is or gets lost before it is released."""
        notify = as_listener(listener)
        self._claim.loss.when_done(lambda: notify(self._claim.loss.result()))

    @on_private_loop
    async def release(self) -> None:
        """Raises `GrantLostError` after a loss. In an outage, returns after the request timeout and keeps trying."""
        claim = self._claim
        if claim.released or claim.session.inherited:
            return
        held = claim.check()
        claim.released = True
        claim.cancelled.set()
        if not held:
            if claim.session.alive:  # a lease ends slightly later on the server
                spawn(claim.release())
            raise claim.loss.result()
        done, _ = await asyncio.wait([spawn(claim.release())], timeout=self._timeout)
        if done and (error := done.pop().result()):
            raise error

    async def close(self) -> None:
        await self.release()

    async def _change(self, action: str, body: Json) -> None:
        self._require_held()
        try:
            await self._claim.session.send(self._claim.request(action, **body))
        except GrantLostError as error:
            self._claim.lose(str(error))
        self._require_held()

    def _require_held(self) -> None:
        if self._claim.released or self._claim.session.inherited:
            raise RuntimeError(f"{self.name} was released, or belongs to the parent process; acquire it again")
        if not self.held:
            raise self._claim.loss.result()

    def _interrupt(self, _: GrantLostError) -> None:
        if self._body:
            self._interrupted = self._body.cancel()

    def _enter(self) -> None:
        self._require_held()
        self._claim.entrants.append(entrant := thread_or_task())  # atomic, so exactly one is first
        if self._claim.entrants[0] != entrant:
            self._claim.entrants.remove(entrant)
            raise RuntimeError(
                f"another thread or task has entered this grant of {self.name}; a grant is one acquisition, "
                "so acquire it in each of them: `with holdfast.lock(name):`"
            )
        self._depth += 1

    def _leave(self) -> bool:
        """Returns whether the outermost block has ended."""
        self._depth -= 1
        return self._depth <= 0

    async def __aenter__(self) -> Self:
        self._enter()
        if not self._body:
            self._body = asyncio.current_task()
            self.on_lost(self._interrupt)
        return self

    async def __aexit__(self, *exc_info: object) -> None:
        if not self._leave():
            return
        body, self._body = self._body, None
        stopping = any(map(is_stop_request, exc_info))
        if body and self._interrupted and not body.uncancel() and asyncio.CancelledError in exc_info:
            stopping = False  # only the loss has cancelled the body
        try:
            await self.release()
        except HoldfastError:
            if not stopping:
                raise


class AsyncHold(AsyncGrant):
    """A lock, or permits of a semaphore."""

    @on_private_loop
    async def extend(self, lease: Duration) -> None:
        """Extends the lease to this time from now."""
        if self._claim.lease_end == math.inf:
            raise ValueError(f"{self.name} has no lease to extend; it is held until it is released")
        end = monotonic() + seconds("lease", lease)
        if end > self._claim.lease_end:
            await self._change("extend", members(lease=lease))
            self._claim.lease_until(end)
        self._require_held()


class AsyncLeadership(AsyncGrant):
    """One term as the leader. Releasing it resigns."""

    @on_private_loop
    async def proclaim(self, value: str) -> None:
        """Changes the value that observers of the election see."""
        await self._change("proclaim", {"value": value})
