"""The state that the handles of one client share."""

import asyncio
import os
import socket
from abc import abstractmethod
from collections.abc import AsyncGenerator, Awaitable, Callable
from contextlib import suppress
from time import monotonic
from weakref import WeakValueDictionary

from ._config import Config
from ._errors import OUTAGES, ClosedError, HoldfastError, closed_error
from ._runtime import Resource, T, log, on_private_loop, spawn
from ._session import Session
from ._transport import Request, Transport
from ._values import Duration, Json, members, seconds

CLOSE_SECONDS = 10
FAREWELL_SECONDS = 4
"""Long enough for a leader election, and short enough not to hold up a shutdown when the cluster is gone."""

WATCH_SECONDS = 10


class Process:
    """A client's connections, session and activities in one process."""

    def __init__(self, config: Config) -> None:
        self.transport = Transport(config)
        self.activities: set[Activity] = set()
        self.member_turns: WeakValueDictionary[str, asyncio.Lock] = WeakValueDictionary()
        self.refuses_grants = False
        self.closing: asyncio.Task[None] | None = None
        self._config = config
        self._session: Session | None = None
        self._opening: asyncio.Task[None] | None = None

    async def session(self) -> Session:
        while not self.refuses_grants:
            if self._session and self._session.alive:
                return self._session
            if not self._opening or self._opening.done():
                self._opening = spawn(self._open())
                self._opening.add_done_callback(asyncio.Task.exception)  # all callers may have left
            await asyncio.shield(self._opening)
        raise closed_error()

    async def _open(self) -> None:
        config, sent = self._config, monotonic()
        metadata = {"host": socket.gethostname(), "pid": str(os.getpid())}
        body = members(
            name=config.session_name, ttl=config.session_ttl, lock_delay=config.lock_delay, metadata=metadata
        )
        opened = await self.transport.json(Request("POST", "sessions", body))
        if not self.refuses_grants:
            self._session = Session(self.transport, opened, sent)

    async def close(self, timeout: float) -> None:
        deadline = monotonic() + timeout
        await asyncio.gather(*(activity.close(timeout) for activity in self.activities))
        self.refuses_grants = True
        if session := self._session:
            for claim in session.claims.values():
                claim.changed.set()
            while any(claim.token for claim in session.claims.values()) and monotonic() < deadline:
                await asyncio.sleep(0.01)
            in_use = [claim.name for claim in session.claims.values() if claim.token and not claim.released]
            was_alive = session.alive
            session.end("the client was closed")
            if in_use:
                log.warning("closed while holding %s, which will be released when the session expires", in_use)
            elif was_alive:
                with suppress(HoldfastError):
                    await session.send(Request("DELETE", f"sessions/{session.id}", timeout=FAREWELL_SECONDS))
        await self.transport.close()


class Context:
    def __init__(self, config: Config) -> None:
        self.config = config
        self._processes: dict[int, Process] = {}

    @property
    def process(self) -> Process:
        """A forked child starts afresh, and leaves its parent's state untouched."""
        pid = os.getpid()
        return self._processes.get(pid) or self._processes.setdefault(pid, Process(self.config))

    @on_private_loop
    async def json(self, request: Request) -> Json:
        return await self.process.transport.json(request)

    async def create(self, path: str, settings: Json) -> bool:
        request = Request("PUT", path, settings, headers={"If-None-Match": "*"}, accept=("version-differs",))
        return "code" not in await self.json(request)

    async def watch(
        self, path: str, position: str, parse: Callable[[Json], Awaitable[T]], **query: str
    ) -> AsyncGenerator[T, None]:
        response = await self.json(Request("GET", path, query=query))
        state, after = await parse(response), response[position]
        yield state
        while True:
            poll = {**query, "after": after, "wait": f"{WATCH_SECONDS}s"}
            try:
                response = await self.json(Request("GET", path, query=poll, wait=WATCH_SECONDS))
                previous, state, after = state, await parse(response), response[position]
            except ClosedError:
                return
            except HoldfastError as error:
                if not isinstance(error, OUTAGES) and error.status != 429:
                    raise
                log.warning("the watch of %s is waiting for the cluster: %s", path, error)
                await asyncio.sleep(1)
                continue
            if state != previous:
                yield state


class Activity(Resource):
    """Background work that ends when it or its client is closed."""

    def __init__(self, context: Context) -> None:
        self._context = context
        self._process = context.process
        self._stopping: asyncio.Task[None] | None = None
        self._stopped = asyncio.Event()
        if self._process.closing:
            raise closed_error()
        self._process.activities.add(self)

    @on_private_loop
    async def close(self, timeout: Duration = CLOSE_SECONDS) -> None:
        """Stops, and waits up to `timeout` for work in progress."""
        if self._process is self._context.process:
            await asyncio.shield(self._begin_stop(seconds("timeout", timeout)))

    @on_private_loop
    async def wait_closed(self) -> None:
        await self._stopped.wait()

    def _begin_stop(self, timeout: float = CLOSE_SECONDS) -> asyncio.Task[None]:
        if not self._stopping:
            self._stopping = spawn(self._stop(timeout))
            self._stopping.add_done_callback(lambda _: self._process.activities.discard(self))
            self._stopping.add_done_callback(lambda _: self._stopped.set())
        return self._stopping

    @abstractmethod
    async def _stop(self, timeout: float) -> None: ...
