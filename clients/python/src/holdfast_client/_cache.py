import asyncio
import base64
import json
from collections.abc import AsyncGenerator, Awaitable, Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, Literal, TypedDict, Unpack

import httpx

from ._context import FAREWELL_SECONDS, Context
from ._errors import HoldfastError
from ._grants import GrantState, fence
from ._runtime import Resource, log, on_private_loop
from ._session import RETRY_SECONDS
from ._transport import Request
from ._values import Content, Duration, Json, encode, members, segment

_MISSES = ("entry-unknown", "entry-absent")
_FILL_WAIT_SECONDS = 5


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


@dataclass(frozen=True)
class Entry(Content):
    version: int
    stale: bool = False


class FillLease(Resource):
    """The exclusive right to load an entry. Closing it unused passes it to the next caller."""

    def __init__(self, context: Context, write: Request, lease: str) -> None:
        self._context, self._write = context, write
        self._header = {"Fill-Lease": lease.partition(";")[0]}
        self._used = False

    async def fill(self, value: object) -> Any:
        """Returns the value as other callers will read it, even if it is outdated or cannot be stored."""
        write = self._write
        content = None if value is None else encode(value)
        write.body, write.accept = content, ("fill-lease-void",)
        write.headers = {**write.headers, **self._header}
        if content is None:
            write.query = {"absent": True}
        try:
            await self._context.json(write)
            self._used = True
        except HoldfastError as error:
            log.warning("cannot store the loaded value of %s: %s", write.path, error)
        return content and content.value

    async def close(self) -> None:
        if not self._used:
            path = f"{self._write.path}/fill-lease"
            with suppress(HoldfastError):  # it expires
                await self._context.json(Request("DELETE", path, headers=self._header, timeout=FAREWELL_SECONDS))


class AsyncCache:
    def __init__(self, context: Context, name: str) -> None:
        self._context, self._path = context, f"caches/{segment(name)}"

    async def create(self, **settings: Unpack[CacheSettings]) -> bool:
        """Creates the cache unless it exists, and returns whether it did."""
        return await self._context.create(self._path, members(**settings))

    async def define(self, **settings: Unpack[CacheSettings]) -> None:
        """Creates the cache or replaces all its settings."""
        await self._context.json(Request("PUT", self._path, members(**settings)))

    @on_private_loop
    async def get(self, key: str) -> Entry | None:
        return _entry(await self._context.process.transport.send(Request("GET", self._at(key), accept=_MISSES)))

    async def set(
        self,
        key: str,
        value: object,
        *,
        ttl: Duration | None = None,
        tags: Sequence[str] = (),
        if_absent: bool = False,
        if_version: int | None = None,
        guard: GrantState | None = None,
    ) -> bool:
        """Stores a value. Returns False if `if_absent` or `if_version` prevented that."""
        request = self._write(key, ttl, tags)
        request.body = encode(value)
        if if_absent:
            request.headers = {**request.headers, "If-None-Match": "*"}
        return await self._change(request, if_version, guard)

    async def delete(self, key: str, *, if_version: int | None = None, guard: GrantState | None = None) -> bool:
        """Deletes the entry, if any. Returns False if `if_version` prevented that."""
        return await self._change(Request("DELETE", self._at(key)), if_version, guard)

    async def increment(self, key: str, by: int = 1, *, ttl: Duration | None = None) -> int:
        """Adds to a counter atomically, and returns its value. `ttl` applies to a new counter."""
        request = Request("POST", f"{self._at(key)}/increment", {"by": by}, query=members(ttl=ttl))
        return int((await self._context.json(request))["value"])

    async def purge(self, *tags: str) -> None:
        """Deletes all entries that have one of the tags."""
        await self._context.json(Request("POST", f"{self._path}/purge", {"tags": tags}))

    async def get_or_load(
        self, key: str, load: Callable[[], Awaitable[object]], *, ttl: Duration | None = None, tags: Sequence[str] = ()
    ) -> Any:
        """Returns the decoded value. On a miss, one caller in the cluster loads it, and the others wait."""
        found = await self._get_or_lease(key, ttl, tags)
        if not isinstance(found, FillLease):
            return found and found.value
        async with found:
            return await found.fill(await load())

    def watch(self, prefix: str = "") -> AsyncGenerator[dict[str, Entry], None]:
        """Yields the entries with a prefix now and after changes, until the client is closed."""
        return self._context.watch(f"{self._path}/view", "state", _view, prefix=prefix, base64="true")

    @on_private_loop
    async def _get_or_lease(self, key: str, ttl: Duration | None, tags: Sequence[str]) -> Entry | FillLease | None:
        write = self._write(key, ttl, tags)
        prefer = {"Prefer": f"wait={_FILL_WAIT_SECONDS}"}
        while True:
            request = Request("GET", write.path, headers=prefer, accept=_MISSES, wait=_FILL_WAIT_SECONDS)
            response = await self._context.process.transport.send(request)
            if lease := response.headers.get("Fill-Lease"):
                return FillLease(self._context, write, lease)
            if response.is_success or response.json()["code"] == "entry-absent":
                return _entry(response)
            await asyncio.sleep(RETRY_SECONDS)

    def _at(self, key: str) -> str:
        return f"{self._path}/entries/{segment(key)}"

    def _write(self, key: str, ttl: Duration | None, tags: Sequence[str]) -> Request:
        if isinstance(tags, str) or not all(tag.isprintable() for tag in tags):
            raise ValueError(f"tags must be a list of printable strings, not {tags!r}")
        headers = {"Cache-Tag": " ".join(json.dumps(tag, ensure_ascii=False) for tag in tags)} if tags else {}
        return Request("PUT", self._at(key), query=members(ttl=ttl), headers=headers)

    async def _change(self, request: Request, version: int | None, guard: GrantState | None) -> bool:
        condition = {} if version is None else {"If-Match": f'"{version}"'}
        request.headers, request.accept = {**request.headers, **condition, **fence(guard)}, ("version-differs",)
        return "code" not in await self._context.json(request)


def _entry(response: httpx.Response) -> Entry | None:
    if not response.is_success:
        return None
    headers = response.headers
    version = int(headers["ETag"].removeprefix("W/").strip('"'))
    stale = "detail=stale" in headers.get("Cache-Status", "")
    return Entry(response.content, headers.get("Content-Type", ""), version, stale)


async def _view(view: Json) -> dict[str, Entry]:
    return {
        row["key"]: Entry(
            base64.b64decode(row["value"]), row.get("contentType") or "", int(row["version"]), row["stale"]
        )
        for row in view["entries"]
    }
