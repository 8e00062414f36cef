"""Semaphores, elections and member groups."""

import asyncio
from collections.abc import AsyncGenerator, Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass

from ._callbacks import Callback, InterruptedCallbackError, on_current_loop
from ._context import Activity, Context
from ._errors import BusyError, HoldfastError
from ._grants import AsyncHold, AsyncLeadership
from ._runtime import Coro, Opening, log, on_private_loop, private_loop, spawn
from ._session import ELECTION, SEMAPHORE, Session
from ._transport import Lane, Request
from ._values import Duration, Json, segment


@dataclass(frozen=True)
class Leader:
    candidate: str
    value: str
    term: int


@dataclass(frozen=True)
class Member:
    name: str
    value: str
    joined: int


class AsyncSemaphore:
    def __init__(self, context: Context, name: str) -> None:
        self._context, self._name, self._path = context, name, f"semaphores/{segment(name)}"

    async def create(self, permits: int) -> bool:
        """Creates the semaphore unless it exists, and returns whether it did."""
        return await self._context.create(self._path, {"permits": permits})

    async def define(self, permits: int) -> None:
        """Creates or resizes the semaphore."""
        await self._context.json(Request("PUT", self._path, {"permits": permits}))

    def acquire(
        self, permits: int = 1, *, wait: Duration | None = None, lease: Duration | None = None
    ) -> Opening[AsyncHold]:
        """Acquires all the permits, or raises `BusyError` after `wait`."""
        return Opening(AsyncHold._acquire(self._context, SEMAPHORE, self._name, wait, permits=permits, lease=lease))


class AsyncElection:
    def __init__(self, context: Context, name: str) -> None:
        self._context, self._name, self._path = context, name, f"elections/{segment(name)}"

    def campaign(self, value: str = "", *, wait: Duration | None = None) -> Opening[AsyncLeadership]:
        """Becomes the leader for one term, or raises `BusyError` after `wait`."""
        return Opening(AsyncLeadership._acquire(self._context, ELECTION, self._name, wait, value=value))

    def participate(
        self, work: Callable[[AsyncLeadership], Awaitable[object]], value: str = ""
    ) -> "Opening[AsyncCandidacy]":
        """Runs `work` in each term, and cancels it on a loss. Once it has ended, resigns and campaigns again."""
        return Opening(self._participate(on_current_loop(work), value))

    @on_private_loop
    async def _participate(self, work: Callback[AsyncLeadership], value: str) -> "AsyncCandidacy":
        first = None
        with suppress(BusyError):  # any other error is the caller's to see
            first = await self.campaign(value, wait=0)
        return AsyncCandidacy(self._context, lambda: self.campaign(value), work, first)

    async def leader(self) -> Leader | None:
        return await self._parse(await self._context.json(Request("GET", self._path)))

    def watch(self) -> AsyncGenerator[Leader | None, None]:
        """Yields the leader now and after changes, until the client is closed. It may skip short-lived states."""
        return self._context.watch(self._path, "version", self._parse)

    async def _parse(self, election: Json) -> Leader | None:
        leader = election.get("leader")
        return Leader(leader["candidate"], leader.get("value") or "", int(leader["term"])) if leader else None


class AsyncCandidacy(Activity):
    def __init__(
        self,
        context: Context,
        campaign: Callable[[], Coro[AsyncLeadership]],
        work: Callback[AsyncLeadership],
        first: AsyncLeadership | None,
    ) -> None:
        super().__init__(context, work)
        self._campaign, self._work, self._term = campaign, work, first
        self._task = spawn(self._run())

    async def _run(self) -> None:
        while self._term or not self._stopping:
            try:
                self._term = self._term or await self._campaign()
                await self._serve(self._term)
            except Exception:
                log.warning("a term or campaign has failed", exc_info=True)
            self._term = None
            if not self._stopping:
                await asyncio.sleep(1)

    async def _serve(self, term: AsyncLeadership) -> None:
        work = spawn(self._work.run(term, self._invoking()))
        term._claim.loss.when_done(lambda: private_loop().call_soon_threadsafe(work.cancel))
        try:
            with suppress(asyncio.CancelledError, InterruptedCallbackError):
                await work
        finally:
            await term.release()

    async def _stop(self) -> None:
        if self._term:
            self._term.cancelled.set()
        self._task.cancel()
        await asyncio.wait([self._task], timeout=self._time_to_stop())


class AsyncGroup:
    def __init__(self, context: Context, name: str) -> None:
        self._context, self._path = context, f"groups/{segment(name)}"

    def join(self, member: str, value: str = "") -> "Opening[AsyncMembership]":
        """Lists a member until the membership is closed. After a lost session, it rejoins."""
        return Opening(self._join(f"{self._path}/members/{segment(member)}", value))

    @on_private_loop
    async def _join(self, path: str, value: str) -> "AsyncMembership":
        membership = AsyncMembership(self._context, path)
        try:
            await membership.update(value)
        except (Exception, asyncio.CancelledError):
            membership._begin_stop()
            raise
        return membership

    async def members(self) -> list[Member]:
        """Returns the members in the order in which they joined."""
        return await self._parse(await self._context.json(Request("GET", self._path)))

    def watch(self) -> AsyncGenerator[list[Member], None]:
        """Yields the members now and after changes, until the client is closed. It may skip short-lived states."""
        return self._context.watch(self._path, "version", self._parse)

    async def _parse(self, page: Json) -> list[Member]:
        found = {}
        while True:
            for row in page["members"]:
                found[row["member"]] = Member(row["member"], row.get("value") or "", int(row["joined"]))
            if not page.get("cursor"):
                return sorted(found.values(), key=lambda member: member.joined)
            page = await self._context.json(Request("GET", self._path, query={"cursor": page["cursor"]}))


class AsyncMembership(Activity):
    def __init__(self, context: Context, path: str) -> None:
        super().__init__(context)
        self._path = path
        self._value = ""
        # Shared by the memberships of one name, so that a late departure cannot remove its successor.
        self._turn = self._process.member_turns.setdefault(path, asyncio.Lock())
        self._session: Session | None = None
        self._unresolved: Request | None = None
        self._rejoining: asyncio.Task[None] | None = None

    @on_private_loop
    async def update(self, value: str) -> None:
        """Changes the published value."""
        if self._stopping or self._process is not self._context.process:
            raise RuntimeError("this membership is closed, or belongs to the parent process; join again")
        async with self._turn:
            session = await self._put(value)
            self._rejoining = self._rejoining or spawn(self._rejoin(session))

    async def _put(self, value: str) -> Session:
        self._session = session = await self._process.session()
        self._unresolved = Request("PUT", self._path, {"session": session.id, "value": value}, lane=Lane.ACQUISITION)
        await session.send(self._unresolved)
        self._value, self._unresolved = value, None
        return session

    async def _rejoin(self, session: Session) -> None:
        while not self._stopping:
            await session.ended.wait()
            try:
                async with self._turn:
                    session = await self._put(self._value)
            except HoldfastError as error:
                log.warning("cannot rejoin as %s yet: %s", self._path, error)
                await asyncio.sleep(1)

    async def _stop(self) -> None:
        if self._rejoining:
            self._rejoining.cancel()
        await asyncio.wait([spawn(self._leave())], timeout=self._time_to_stop())

    async def _leave(self) -> None:
        async with self._turn:
            if (session := self._session) and session.alive:
                if self._unresolved:  # otherwise it could take effect after the departure
                    with suppress(HoldfastError):
                        await session.deliver(self._unresolved)
                with suppress(HoldfastError):
                    await session.deliver(Request("DELETE", self._path, query={"session": session.id}))
