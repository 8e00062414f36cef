"""Of the callers in a process that miss a key, one polls a node for the entry or its lease, and the others follow it.

If the polling caller obtains the lease, its load begins after the calls of its followers. They may therefore use its
value, even if the cache refuses to store it.
"""

import asyncio
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, TypeAlias

from ._values import Content

Follower: TypeAlias = asyncio.Future[Content | None]
"""Receives the value of the first successful load that its caller has followed."""


class FillPolls:
    def __init__(self) -> None:
        self._polls: dict[str, tuple[asyncio.Future[None], list[Follower]]] = {}

    async def follow(self, path: str, follower: Follower) -> bool:
        """Waits until the running poll ends or the follower has a value. Returns False if no poll is running."""
        if path not in self._polls:
            return False
        ended, followers = self._polls[path]
        followers.append(follower)
        signals: list[asyncio.Future[Any]] = [ended, follower]
        await asyncio.wait(signals, return_when=asyncio.FIRST_COMPLETED)
        return True

    @contextmanager
    def lead(self, path: str) -> Iterator[list[Follower]]:
        """Encloses a poll, and yields its followers."""
        ended, followers = self._polls[path] = asyncio.get_running_loop().create_future(), []
        try:
            yield followers
        finally:
            del self._polls[path]
            ended.set_result(None)
