import asyncio
import json
import math
import re
from collections.abc import AsyncGenerator, Awaitable, Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from dataclasses import replace
from time import monotonic
from typing import Any, Literal, TypedDict, Unpack

from ._context import FAREWELL_SECONDS, Context
from ._copy_reader import CopyReader
from ._copy_table import Copy
from ._deletions import Kind
from ._entries import (
    MISSES,
    BatchRead,
    Entry,
    checked_tags,
    delete_batches,
    entry_of,
    entry_of_row,
    entry_path,
    oversized,
    put_batches,
    stored_key,
    stored_keys,
)
from ._errors import OUTAGES, BatchError, HoldfastError, from_problem
from ._fill_polls import Follower
from ._grants import GrantState, fence
from ._http import Response
from ._runtime import Coro, Resource, T, log, on_private_loop, spawn
from ._session import RETRY_SECONDS
from ._transport import Lane, Request
from ._values import Content, Duration, Json, as_text, decoded_by, members, merge_patch, seconds_or_unlimited, segment

_FILL_WAIT_SECONDS = 5
_LONG_WAIT_SECONDS = 20
_ANY_AGE_SECONDS = 365 * 24 * 3600
_PAGE_MAX = 500
_IF_PRESENT = {"If-Match": "*"}


class CacheSettings(TypedDict, total=False):
    ttl: Duration
    stale_while_revalidate: Duration
    stale_if_error: Duration
    jitter: int
    negative_ttl: Duration
    max_bytes: int
    eviction: Literal["use", "written", "none"]
    copies: Literal["all", "leader-region"]
    client_copies: bool
    backing: Literal["none", "redis"]


class Load(Resource):
    """One call of a loader. This class stores nothing, for calls that bypass the cache."""

    def __init__(self, context: Context, write: Request) -> None:
        self._context, self._write = context, write
        self._running = False

    @contextmanager
    def running(self) -> Iterator[None]:
        """Encloses the loader. Tasks that it starts inherit the context, and can outlive it."""
        self._running, token = True, _enclosing_loads.set((*_enclosing_loads.get(), self))
        try:
            yield
        finally:
            self._running = False
            _enclosing_loads.reset(token)

    def holds_lease(self, context: Context, path: str) -> bool:
        return False

    def encode(self, value: object) -> Content | None:
        """Returns a loaded value as other callers will read it."""
        if value is None:
            return None
        content = self._context.encode(value)
        return decoded_by(self._context.config.serializer, Content(content.data, content.content_type))

    async def fill(self, content: Content | None) -> None:
        """Stores the value, unless it is outdated or cannot be stored."""

    async def fall_back(self, failure: Exception) -> Entry | None:
        """Returns the stale entry that the cache retains for a failed load, if any."""
        return None

    async def close(self) -> None:
        pass


_enclosing_loads: ContextVar[tuple[Load, ...]] = ContextVar("holdfast_loads", default=())


class FillLease(Load):
    """The exclusive right to load an entry. Closing it unused passes it to the next caller."""

    def __init__(
        self, context: Context, write: Request, lease: str, found: Entry | None, followers: Sequence[Follower]
    ) -> None:
        super().__init__(context, write)
        self._header = {"Fill-Lease": lease.partition(";")[0]}
        self._found, self._followers, self._used = found, followers, False
        ttl = re.search(r"ttl=(\d+)", lease)
        self._renewing = spawn(self._renew(max(int(ttl[1]) if ttl else 0, 1)))

    def holds_lease(self, context: Context, path: str) -> bool:
        return self._running and self._context is context and self._write.path == path

    @on_private_loop
    async def fill(self, content: Content | None) -> None:
        write = self._write
        write.lane = Lane.FILL
        write.body, write.accept = content, ("fill-lease-void",)
        write.headers = {**write.headers, **self._header}
        if content is None:
            if write.query:
                write.headers["Fill-Lease"] += f"; value-ttl={write.query['ttl']}"
            write.query = {"absent": True}
        try:
            await _send(self._context, write)
            self._used = True
        except HoldfastError as error:
            log.warning("cannot store the loaded value of %s: %s", write.path, error)
        for follower in self._followers:
            if not follower.done():
                follower.set_result(content)

    @on_private_loop
    async def fall_back(self, failure: Exception) -> Entry | None:
        headers = {"Cache-Control": f"max-stale={_ANY_AGE_SECONDS}"}
        request = Request("GET", self._write.path, headers=headers, timeout=FAREWELL_SECONDS, lane=Lane.FILL)
        try:
            entry = entry_of(self._context.config.serializer, await _send(self._context, request))
        except HoldfastError as error:
            entry = self._found if isinstance(error, OUTAGES) else None
        if entry and entry.stale:
            log.warning("returning the stale value of %s, because its load failed", request.path, exc_info=failure)
            return entry
        return None

    @on_private_loop
    async def close(self) -> None:
        self._renewing.cancel()
        if not self._used:
            with suppress(HoldfastError):  # it expires
                await _send(self._context, self._request("DELETE", FAREWELL_SECONDS))

    async def _renew(self, ttl: float) -> None:
        while True:
            await asyncio.sleep(ttl / 3)
            try:  # bypasses the circuit breaker, because a failed renewal costs at most a second load
                await self._context.json(self._request("POST", ttl / 2))
            except OUTAGES as error:
                log.debug("cannot renew the fill lease of %s: %s", self._write.path, error)
            except HoldfastError:  # the lease is void, or the node is too old to renew it
                return

    def _request(self, method: str, timeout: float) -> Request:
        return Request(method, f"{self._write.path}/fill-lease", headers=self._header, timeout=timeout, lane=Lane.FILL)


class AsyncCache:
    def __init__(self, context: Context, name: str) -> None:
        self._context, self._name, self._segment = context, name, segment(name)
        self._path = f"caches/{self._segment}"
        self._copies: CopyReader | None = None

    def with_local_copies(self) -> "AsyncCache":
        """Returns a view of this cache that keeps copies of the entries that it reads in this process.

        Reads remain linearizable, because every change waits until the copies are dropped. In return, if this process
        dies or is paused, it delays the next change of those entries by up to 1.5 seconds. The cache needs the setting
        `client_copies`; otherwise the view reads from the cluster.
        """
        view = AsyncCache(self._context, self._name)
        view._copies = CopyReader(self._context, self._name)
        return view

    async def create(self, **settings: Unpack[CacheSettings]) -> bool:
        """Creates the cache unless it exists, and returns whether it did.

        An existing cache keeps its settings, and is refused if it could lose entries that this one would not.
        """
        return await self._context.create(self._path, members(**settings))

    async def define(self, **settings: Unpack[CacheSettings]) -> None:
        """Creates the cache or replaces all its settings."""
        await self._context.define(Request("PUT", self._path, members(**settings)))

    async def update(self, /, **changes: object) -> None:
        """Changes the given `CacheSettings`, and keeps the others. `None` restores a default."""
        await self._context.define(Request("PATCH", self._path, merge_patch(changes)))

    async def get(self, key: str) -> Entry | None:
        if copy := await self._copy(key):
            return copy.entry
        return self._entry(key, await _send(self._context, self._read(key)))

    async def get_many(self, keys: Iterable[str]) -> dict[str, Entry]:
        """Returns the entries that exist, by key. They are not one consistent snapshot."""
        read, wanted = self._batch_read(keys)
        if self._copies and wanted:
            read.omit(await self._copies.fetch(wanted))
        for request in read.requests():
            read.add(await _send(self._context, request))
        return self._entries(read)

    async def keys(self, prefix: str = "") -> list[str]:
        """Lists the keys with a prefix, in order. A key that is stored as a digest is listed as that digest."""
        query: Json = {"prefix": prefix, "limit": _PAGE_MAX}
        keys: list[str] = []
        while True:
            request = Request("GET", f"{self._path}/entries", query=query, entries=None)
            page = (await _send(self._context, request)).json()
            keys += [row["key"] for row in page["keys"] if row["state"] == "present"]
            if not page.get("cursor"):
                return keys
            query = query | {"cursor": page["cursor"]}

    async def set(
        self,
        key: str,
        value: object,
        *,
        ttl: Duration | None = None,
        tags: Sequence[str] = (),
        if_absent: bool = False,
        if_present: bool = False,
        if_version: int | None = None,
        guard: GrantState | None = None,
    ) -> bool:
        """Stores a value. Returns False if `if_absent`, `if_present` or `if_version` prevented that.

        `ttl` must be positive; with `math.inf`, the entry does not expire.
        """
        request = self._write(key, ttl, tags)
        request.body = self._context.encode(value)
        if if_absent:
            request.headers = {**request.headers, "If-None-Match": "*"}
        if if_present:
            request.headers = {**request.headers, **_IF_PRESENT}
        return await self._change(request, if_version, guard)

    async def set_many(
        self, values: Mapping[str, object], *, ttl: Duration | None = None, tags: Sequence[str] = ()
    ) -> None:
        """Stores values independently of each other. If any is refused, raises `BatchError` after storing the rest."""
        stored = stored_keys(values)
        contents = {stored[key]: self._context.encode(value) for key, value in values.items()}
        refused = oversized(contents)
        fitting = {key: content for key, content in contents.items() if key not in refused}
        refused |= await self._change_all("batch-put", put_batches(fitting, ttl, tags))
        if refused:
            cause = next(iter(refused.values()))
            error = BatchError(f"not all entries were stored: {cause}", cause.code, cause.status)
            error.results = [refused.get(stored[key], key) for key in values]
            raise error from cause

    async def delete(self, key: str, *, if_version: int | None = None, guard: GrantState | None = None) -> bool:
        """Deletes the entry, if any. Returns False if `if_version` prevented that.

        Without a condition, the client repeats a deletion that fails in an outage.
        """
        request, stored = Request("DELETE", self._at(key)), [stored_key(key)]
        if if_version is None and guard is None:
            return await self._track("keys", stored, lambda: self._change(request, None, None))
        request.entries = stored
        return await self._change(request, if_version, guard)

    async def remove(self, key: str) -> bool:
        """Deletes the entry, and returns whether it existed. If it did not, that takes a second request."""
        request = Request("DELETE", self._at(key), headers=_IF_PRESENT)
        existed = await self._track("keys", [stored_key(key)], lambda: self._change(request, None, None))
        if not existed:
            await self.delete(key)  # a refused delete does not void a running load
        return existed

    async def delete_many(self, keys: Iterable[str]) -> None:
        """Deletes the entries, if any, independently of each other."""
        stored = dict.fromkeys(stored_keys(keys).values())

        async def delete() -> None:
            if refused := await self._change_all("batch-delete", delete_batches(stored)):
                raise next(iter(refused.values()))

        await self._track("keys", stored, delete)

    async def delete_prefix(self, prefix: str) -> int:
        """Deletes the entries with a prefix, and returns their number. Entries that are being loaded may remain."""
        deleted, more = 0, True
        while more:
            request = Request("DELETE", f"{self._path}/entries", query={"prefix": as_text("prefix", prefix)})
            result = (await _send(self._context, request)).json()
            deleted, more = deleted + result["deleted"], result["more"]
        return deleted

    async def clear(self) -> None:
        """Deletes all entries. This requires the role `operator`."""
        await _send(self._context, Request("POST", f"{self._path}/clear"))

    async def increment(self, key: str, by: int = 1, *, ttl: Duration | None = None) -> int:
        """Adds to a counter atomically, and returns its value. `ttl` applies to a new counter."""
        request = Request("POST", f"{self._at(key)}/increment", {"by": by}, query=members(ttl=ttl))
        request.entries = [stored_key(key)]
        return int((await _send(self._context, request)).json()["value"])

    async def increment_existing(self, key: str, by: int = 1) -> int | None:
        """Like `increment`, but returns None instead of creating a counter."""
        path = f"{self._at(key)}/increment"
        request = Request("POST", path, {"by": by}, headers=_IF_PRESENT, accept=("version-differs",))
        request.entries = [stored_key(key)]
        response = await _send(self._context, request)
        return int(response.json()["value"]) if response.status < 300 else None

    async def touch(self, key: str, *, ttl: Duration | None = None) -> bool:
        """Restarts the lifetime of an entry, and keeps its value and tags. Returns False if it is missing or stale."""
        request = Request("POST", f"{self._at(key)}/touch", query=members(ttl=ttl), accept=MISSES)
        request.entries = [stored_key(key)]
        return (await _send(self._context, request)).status < 300

    async def remaining(self, key: str) -> float:
        """Returns for how many seconds an entry stays fresh: 0 if it is missing, and `math.inf` if it never expires."""
        [request] = BatchRead(self._path, [key], None).requests()
        [item] = (await _send(self._context, request)).json()["items"]
        if item["status"] >= 300 and item["code"] not in MISSES:
            raise from_problem(item["status"], item)
        millis = item.get("remainingMillis") if item["status"] < 300 else 0
        return math.inf if millis is None else max(0, int(millis)) / 1000

    async def purge(self, *tags: str) -> None:
        """Deletes all entries that have one of the tags."""
        request = Request("POST", f"{self._path}/purge", {"tags": checked_tags(tags)})
        await self._track("tags", tags, lambda: _send(self._context, request))

    async def get_or_load(
        self,
        key: str,
        load: Callable[[], Awaitable[object]],
        *,
        ttl: Duration | None = None,
        tags: Sequence[str] = (),
        wait: Duration | None = None,
    ) -> Any:
        """Returns the decoded value. On a miss, one caller in the cluster loads it, and the others wait.

        After `wait`, a caller runs its own loader, and does not store the value.
        """
        if copy := self._loaded_copy(key, ttl, tags, wait):
            return copy.entry and copy.entry.value
        found = await self._find(key, ttl, tags, wait)
        if not isinstance(found, Load):
            return found and found.value
        async with found:
            try:
                with found.running():
                    value = await load()
            except Exception as error:
                if stale := await found.fall_back(error):
                    return stale.value
                raise
            await found.fill(content := found.encode(value))
            return content and content.value

    def watch(self, prefix: str = "") -> AsyncGenerator[dict[str, Entry], None]:
        """Yields the entries with a prefix now and after changes, until the client is closed."""
        return self._context.watch(f"{self._path}/view", "state", self._view, prefix=prefix, base64="true")

    async def _copy(self, key: str) -> Copy | None:
        if not (copies := self._copies):
            return None
        return copies.get(key) or ((await copies.fetch([key])).get(key) if copies.wants(key) else None)

    def _loaded_copy(self, key: str, ttl: Duration | None, tags: Sequence[str], wait: Duration | None) -> Copy | None:
        """Returns a copy that makes a load unnecessary. Wrong options are refused on a hit too."""
        if not (self._copies and (copy := self._copies.get(key))) or copy.needs_load:
            return None
        members(ttl=ttl, wait=wait)
        checked_tags(tags)
        return copy

    @on_private_loop
    async def _find(
        self, key: str, ttl: Duration | None, tags: Sequence[str], wait: Duration | None
    ) -> Content | Load | None:
        write, limit = self._write(key, ttl, tags), seconds_or_unlimited("wait", wait)
        if (loads := _enclosing_loads.get()) and loads[-1].holds_lease(self._context, write.path):
            return Load(self._context, write)  # it would wait for its own lease
        try:
            if (copy := await self._copy(key)) and not copy.needs_load:
                return copy.entry
            if response := await self._look_up(write, 0, Lane.CALL):  # does not queue behind the polls of other keys
                if self._copies and not copy:
                    self._copies.record(key, entry_of(None, response))
                return self._outcome(write, response)
            with suppress(TimeoutError):
                async with asyncio.timeout(None if limit == math.inf else limit):
                    return await self._await_load(write)
            log.warning("loading %s too, because another load has not ended within %s s", write.path, limit)
            return Load(self._context, write)
        except OUTAGES as error:
            if self._context.config.cache_timeout is None:
                raise
            log.debug("loading %s without the cache: %s", write.path, error)
            return Load(self._context, write)

    async def _await_load(self, write: Request) -> Content | Load | None:
        """Waits while another caller has the lease."""
        # An outer loader may be waiting for this call, or may only have started it in the background.
        if any(load.holds_lease(self._context, write.path) for load in _enclosing_loads.get()):
            response = await self._look_up(write, _FILL_WAIT_SECONDS, Lane.FILL_WAIT)
            return self._outcome(write, response) if response else Load(self._context, write)
        polls = self._context.process.fill_polls
        follower: Follower = asyncio.get_running_loop().create_future()
        while True:
            if not follower.done() and not await polls.follow(write.path, follower):
                with polls.lead(write.path) as followers:
                    return self._outcome(write, await self._poll(write), followers)
            if follower.done():
                return follower.result()
            if response := await self._look_up(write, 0, Lane.CALL):
                return self._outcome(write, response)

    async def _poll(self, write: Request) -> Response:
        warn_at = monotonic() + _LONG_WAIT_SECONDS
        while not (response := await self._look_up(write, _FILL_WAIT_SECONDS, Lane.FILL_WAIT)):
            if monotonic() >= warn_at:
                warn_at = math.inf
                log.warning("still waiting for another load of %s; check that its loader is not blocked", write.path)
            await asyncio.sleep(RETRY_SECONDS)
        return response

    async def _look_up(self, write: Request, wait: int, lane: Lane) -> Response | None:
        """Returns None if the entry is missing and another caller has its lease."""
        request = Request("GET", write.path, headers={"Prefer": f"wait={wait}"}, accept=MISSES, wait=wait, lane=lane)
        request.entries = write.entries
        response = await (_send(self._context, request) if wait else self._share(request))
        if response.status < 300 or "fill-lease" in response.headers or response.json()["code"] == "entry-absent":
            return response
        return None

    async def _share(self, request: Request) -> Response:
        """Only the caller that has sent the request gets its fill lease."""
        reads = self._context.process.shared_reads
        response: Response
        response, own = await reads.read(request.path, request, lambda: _send(self._context, request))
        if own:
            return response
        return replace(
            response, headers={name: text for name, text in response.headers.items() if name != "fill-lease"}
        )

    def _entry(self, key: str, response: Response) -> Entry | None:
        entry = entry_of(self._context.config.serializer, response)
        if self._copies:
            self._copies.record(key, entry)
        return entry

    def _batch_read(self, keys: Iterable[str]) -> tuple[BatchRead, list[str]]:
        """Returns a read that omits the keys with a copy, and the keys that should get one."""
        read = BatchRead(self._path, keys, self._context.config.serializer)
        if not (copies := self._copies):
            return read, []
        read.omit({key: copy for key in read.requested if (copy := copies.get(key))})
        return read, [key for key in read.requested if copies.wants(key)]

    def _entries(self, read: BatchRead) -> dict[str, Entry]:
        entries = read.entries()
        if self._copies:
            for key in read.requested:
                self._copies.record(key, entries.get(key))
        return entries

    def _outcome(self, write: Request, response: Response, followers: Sequence[Follower] = ()) -> Entry | Load | None:
        entry = entry_of(self._context.config.serializer, response)
        lease = response.headers.get("fill-lease")
        return FillLease(self._context, write, lease, entry, followers) if lease else entry

    async def _view(self, view: Json) -> dict[str, Entry]:
        return {row["key"]: entry_of_row(self._context.config.serializer, row, row["stale"]) for row in view["entries"]}

    def _at(self, key: str) -> str:
        return entry_path(self._path, key)

    def _read(self, key: str) -> Request:
        return Request("GET", self._at(key), accept=MISSES, entries=[stored_key(key)])

    def _write(self, key: str, ttl: Duration | None, tags: Sequence[str]) -> Request:
        tags = checked_tags(tags)
        headers = {"Cache-Tag": " ".join(json.dumps(tag, ensure_ascii=False) for tag in tags)} if tags else {}
        return Request("PUT", self._at(key), query=members(ttl=ttl), headers=headers, entries=[stored_key(key)])

    @on_private_loop
    async def _track(self, kind: Kind, names: Collection[str], delete: Callable[[], Coro[T]]) -> T:
        return await self._context.process.caches.deletions.track(self._segment, kind, names, delete())

    async def _change(self, request: Request, version: int | None, guard: GrantState | None) -> bool:
        condition = {} if version is None else {"If-Match": f'"{version}"'}
        request.headers, request.accept = {**request.headers, **condition, **fence(guard)}, ("version-differs",)
        return (await _send(self._context, request)).status < 300

    async def _change_all(self, action: str, batches: Iterable[list[Json]]) -> dict[str, HoldfastError]:
        """Returns the errors of the refused items, by key."""
        refused: dict[str, HoldfastError] = {}
        for items in batches:
            request = Request("POST", f"{self._path}/entries/{action}", {"items": items})
            request.entries = [item["key"] for item in items if "value" in item]
            try:
                results = (await _send(self._context, request)).json()["items"]
                refused |= {row["key"]: from_problem(row["status"], row) for row in results if row["status"] >= 300}
            except HoldfastError as error:
                if error.status != 413:
                    raise
                refused |= {item["key"]: error for item in items}  # a proxy may have a lower limit than a node
        return refused


@on_private_loop
async def _send(context: Context, request: Request) -> Response:
    return await context.process.caches.send(request)
