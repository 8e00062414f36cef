"""Keeps an outage of a cache from delaying every call."""

import asyncio
from dataclasses import replace

from ._deletions import PendingDeletions
from ._direct import DirectReader
from ._errors import OUTAGES, HoldfastError, UnavailableError
from ._http import Response
from ._runtime import log, spawn
from ._session import RETRY_SECONDS
from ._transport import Lane, Request, Transport


class CacheBreaker:
    """With `cache_timeout`, fails the requests to a cache at once from a timeout until a probe gets a response."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._outages: dict[str, HoldfastError] = {}
        self._direct = DirectReader(transport)
        self.deletions = PendingDeletions(self.send)

    def read_directly(self, request: Request) -> Response | None:
        """Blocks the calling thread. Returns None if the request must be passed to `send`."""
        cache = request.path.split("/")[1]
        if cache in self._outages or self.deletions.affects(cache, request.entries):
            return None
        return self._direct.read(request)

    def close(self) -> None:
        self._direct.close()

    async def send(self, request: Request) -> Response:
        cache = request.path.split("/")[1]
        if (outage := self._outages.get(cache)) and not self._transport.closed:
            message = f"the cache {cache} is unavailable, so the request was not sent: {outage}"
            raise UnavailableError(message, "unavailable")
        await self.deletions.complete(cache, request.entries)
        if (timeout := self._transport.config.cache_timeout) is None:
            return await self._transport.send(request)
        request.timeout = min(request.timeout, timeout)
        try:
            return await self._transport.send(request)
        except OUTAGES as error:
            if _is_outage(error) and self._outages.setdefault(cache, error) is error:
                log.warning("requests to the cache %s fail fast until it responds: %s", cache, error)
                spawn(self._probe(cache, request.path))
            raise

    async def _probe(self, cache: str, failed_path: str) -> None:
        """Reads the entry that has failed. With `no-cache`, the node consults its leader instead of a copy."""
        key = failed_path.partition("/entries/")[2].partition("/")[0] or "holdfast-probe"
        probe = Request("GET", f"caches/{cache}/entries/{key}", headers={"Cache-Control": "no-cache"}, lane=Lane.POLL)
        try:
            while not await self._responds(replace(probe)):
                await asyncio.sleep(RETRY_SECONDS)
        finally:
            del self._outages[cache]

    async def _responds(self, probe: Request) -> bool:
        try:
            await self._transport.send(probe)
        except HoldfastError as error:
            return not _is_outage(error)
        return True


def _is_outage(error: HoldfastError) -> bool:
    """A cache that throttles requests, cannot reach its backing store or fails on one request still serves hits."""
    cause = error.__cause__
    if isinstance(cause, HoldfastError) and (cause.status == 429 or cause.code in ("store-unreachable", "internal")):
        return False
    return isinstance(error, OUTAGES)
