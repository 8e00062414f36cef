"""Completes the deletions and purges that an outage has interrupted, so that their entries do not return afterwards."""

import asyncio
import itertools
from collections.abc import Awaitable, Callable, Collection
from dataclasses import dataclass, field
from typing import Literal, TypeAlias

from ._errors import OUTAGES, HoldfastError, OutcomeUnknownError, UnavailableError, from_problem
from ._http import Response
from ._runtime import T, log, spawn
from ._session import RETRY_SECONDS
from ._transport import TRANSIENT, Request
from ._values import Json

_PENDING_MAX = 10_000
"""For each cache, and for keys and tags separately."""

_BATCH_MAX = 500
_TEMPORARY_STATUSES = (429, *TRANSIENT)

Kind: TypeAlias = Literal["keys", "tags"]


@dataclass
class _Backlog:
    """Each key or tag has the number of its latest failure, which an earlier attempt does not make up for."""

    keys: dict[str, int] = field(default_factory=dict)
    tags: dict[str, int] = field(default_factory=dict)
    attempt: asyncio.Task[HoldfastError | None] | None = None


class PendingDeletions:
    """Identifies caches by their segment of a path, and entries by their stored keys."""

    def __init__(self, send: Callable[[Request], Awaitable[Response]]) -> None:
        self._send = send
        self._backlogs: dict[str, _Backlog] = {}
        self._failures = itertools.count()

    async def track(self, cache: str, kind: Kind, names: Collection[str], deletion: Awaitable[T]) -> T:
        """Returns the result of a deletion. If that fails temporarily, repeats it in the background."""
        try:
            return await deletion
        except HoldfastError as error:
            if not (_is_temporary(error) and self._add(cache, kind, names)):
                raise
            raise OutcomeUnknownError(f"{error}; the client repeats the deletion", "outcome-unknown") from error

    def affects(self, cache: str, keys: Collection[str] | None) -> bool:
        """Whether an entry with one of the keys, or else any, may be waiting for its deletion. Safe on any thread."""
        if not (backlog := self._backlogs.get(cache)):
            return False
        if keys is None:
            return bool(backlog.tags or backlog.keys)
        return any(backlog.tags or key in backlog.keys for key in keys)

    async def complete(self, cache: str, keys: Collection[str] | None) -> None:
        """Precedes each read and write, which must neither see a deleted value nor be undone by a late deletion."""
        while self.affects(cache, keys):
            if (failure := await self._attempt(cache)) and self.affects(cache, keys):
                message = f"an earlier deletion in the cache {cache} is pending, so the request was not sent"
                raise UnavailableError(message, "unavailable") from failure

    def _add(self, cache: str, kind: Kind, names: Collection[str]) -> bool:
        backlog = self._backlogs.get(cache) or _Backlog()
        pending = backlog.keys if kind == "keys" else backlog.tags
        if len(pending) + sum(name not in pending for name in names) > _PENDING_MAX:
            return False
        pending.update(zip(names, self._failures, strict=False))
        if cache not in self._backlogs:
            self._backlogs[cache] = backlog
            spawn(self._repeat(cache))
        return True

    async def _repeat(self, cache: str) -> None:
        while self.affects(cache, None):
            await asyncio.sleep(RETRY_SECONDS)
            await self._attempt(cache)
        del self._backlogs[cache]

    def _attempt(self, cache: str) -> Awaitable[HoldfastError | None]:
        """One attempt runs at a time, so none is in progress for a key that is no longer pending."""
        backlog = self._backlogs[cache]
        if not backlog.attempt or backlog.attempt.done():
            backlog.attempt = spawn(self._send_all(cache, backlog))
        return asyncio.shield(backlog.attempt)

    async def _send_all(self, cache: str, backlog: _Backlog) -> HoldfastError | None:
        """Returns why some deletions remain."""
        failure, keys = None, list(backlog.keys.items())
        try:
            for start in range(0, len(keys), _BATCH_MAX):
                batch = dict(keys[start : start + _BATCH_MAX])
                result = await self._post(cache, "entries/batch-delete", {"items": [{"key": key} for key in batch]})
                for row in result.get("items", ()):
                    if row["status"] in _TEMPORARY_STATUSES:
                        del batch[row["key"]]
                        failure = from_problem(row["status"], row)
                _forget(backlog.keys, batch)
            for tag, number in list(backlog.tags.items()):
                await self._post(cache, "purge", {"tags": [tag]})
                _forget(backlog.tags, {tag: number})
        except HoldfastError as error:
            return error
        return failure

    async def _post(self, cache: str, action: str, body: Json) -> Json:
        """Returns an empty result if the request can never succeed."""
        try:
            result: Json = (await self._send(Request("POST", f"caches/{cache}/{action}", body))).json()
        except HoldfastError as error:
            if _is_temporary(error):
                raise
            if error.code != "cache-unknown":
                log.warning("giving up the pending deletions in the cache %s: %s", cache, error)
            return {}
        return result


def _forget(pending: dict[str, int], done: dict[str, int]) -> None:
    for name, number in done.items():
        if pending.get(name) == number:
            del pending[name]


def _is_temporary(error: HoldfastError) -> bool:
    return isinstance(error, OUTAGES) or error.status in _TEMPORARY_STATUSES
