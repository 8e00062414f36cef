"""Writes the records of tasks, each on condition of its previous version."""

import asyncio
import base64
from typing import NamedTuple

from .._cache import AsyncCache
from .._entries import VALUE_BYTES_MAX, version_of
from .._errors import HoldfastError
from .._outgoing import batches
from .._runtime import log, spawn
from .._transport import Request
from .._values import Content, Json, members


class Write(NamedTuple):
    key: str
    content: Content
    ttl: float
    replaced: int | None
    """The version that the entry must have, or None if there must be no entry."""


class RecordWriter:
    """Runs on the private loop. A write returns the new version, or None if it was not confirmed."""

    def __init__(self, cache: AsyncCache) -> None:
        self._cache = cache
        self._waiting: dict[str, tuple[Json, asyncio.Future[int | None]]] = {}
        self._sending: asyncio.Task[None] | None = None

    async def write_alone(self, write: Write) -> int | None:
        """Returns None only if the version differs, and raises all other errors."""
        request = self._cache._write(write.key, write.ttl, ())
        request.body, request.accept = write.content, ("version-differs",)
        request.headers = {"If-None-Match": "*"} if write.replaced is None else {"If-Match": f'"{write.replaced}"'}
        response = await self._cache._context.process.caches.send(request)
        return version_of(response) if response.status < 300 else None

    async def write_shared(self, write: Write) -> int | None:
        """Replaces an entry in one request with concurrent writes. After a failure, its version is unknown."""
        if write.key in self._waiting or len(write.content.data) > VALUE_BYTES_MAX:
            return None
        item = {
            "key": write.key,
            "ifMatch": str(write.replaced),
            "value": base64.b64encode(write.content.data).decode(),
        }
        item |= members(content_type=write.content.content_type, value_encoding="base64", ttl=write.ttl)
        result: asyncio.Future[int | None] = asyncio.get_running_loop().create_future()
        self._waiting[write.key] = item, result
        if not self._sending or self._sending.done():
            self._sending = spawn(self._send_waiting())
        return await asyncio.shield(result)

    async def _send_waiting(self) -> None:
        while self._waiting:
            writes, self._waiting = self._waiting, {}
            versions: dict[str, int] = {}
            try:
                for items in batches([item for item, _ in writes.values()]):
                    versions |= await self._send(items)
            except HoldfastError as error:
                log.debug("cannot write the records of tasks in a batch: %s", error)
            finally:
                for key, (_, result) in writes.items():
                    result.set_result(versions.get(key))

    async def _send(self, items: list[Json]) -> dict[str, int]:
        request = Request("POST", f"{self._cache._path}/entries/batch-put", {"items": items})
        request.entries = [item["key"] for item in items]
        rows = (await self._cache._context.process.caches.send(request)).json()["items"]
        return {row["key"]: int(row["version"]) for row in rows if row["status"] < 300}
