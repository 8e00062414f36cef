from collections.abc import Sequence
from typing import Unpack

from ._cache import AsyncCache
from ._config import ClientOptions, Config
from ._context import CLOSE_SECONDS, Context
from ._coordination import AsyncElection, AsyncGroup, AsyncSemaphore
from ._grants import AsyncHold, thread_or_task
from ._queues import AsyncQueue, AsyncTopic
from ._runtime import Opening, Resource, on_private_loop
from ._session import LOCK
from ._summaries import QueueSummary, TopicSummary, queue_summary
from ._values import Duration, seconds


class AsyncHoldfast(Resource):
    """A client for asyncio. It connects on first use, by default to the addresses in `HOLDFAST_URL`."""

    def __init__(self, url: str | Sequence[str] | None = None, **options: Unpack[ClientOptions]) -> None:
        self._context = Context(Config(url, options))

    def lock(
        self,
        name: str,
        *,
        wait: Duration | None = None,
        shared: bool = False,
        lease: Duration | None = None,
        min_hold: Duration | None = None,
    ) -> Opening[AsyncHold]:
        """Acquires a lock, or raises `BusyError` after `wait`. Locks are not reentrant.

        After `lease`, the lock is lost even if this process is alive. For `min_hold`, it stays unavailable to others
        even if it is released.
        """
        mode = "S" if shared else "X"
        return Opening(AsyncHold._acquire(self._context, LOCK, name, wait, mode=mode, lease=lease, min_hold=min_hold))

    def semaphore(self, name: str) -> AsyncSemaphore:
        return AsyncSemaphore(self._context, name)

    def election(self, name: str) -> AsyncElection:
        return AsyncElection(self._context, name)

    def group(self, name: str) -> AsyncGroup:
        return AsyncGroup(self._context, name)

    def queue(self, name: str) -> AsyncQueue:
        return AsyncQueue(self._context, name)

    def topic(self, name: str) -> AsyncTopic:
        return AsyncTopic(self._context, name)

    def cache(self, name: str) -> AsyncCache:
        return AsyncCache(self._context, name)

    async def queues(
        self,
        *,
        prefix: str | None = None,
        topic: str | None = None,
        search: str | None = None,
        sort: str | None = None,
        limit: int | None = None,
    ) -> list[QueueSummary]:
        """Lists queues. `search` has words of the name or topic; `sort` is a key such as `ready` or `-dead`."""
        rows = await self._context.rows(
            "queues", stats=True, prefix=prefix, topic=topic, search=search, sort=sort, limit=limit
        )
        return [queue_summary(row) for row in rows]

    async def topics(self, *, prefix: str | None = None) -> list[TopicSummary]:
        """Lists the topics that have subscriptions."""
        rows = await self._context.rows("topics", prefix=prefix)
        return [TopicSummary(row["topic"], row["subscriptions"], row["temporary"]) for row in rows]

    async def close(self, timeout: Duration = CLOSE_SECONDS) -> None:
        """Waits up to `timeout` for handlers and holders, and ends the session. If holders remain, lets it expire.

        It does not wait for the handler or the `with` block that calls it, and then completes in the background.
        """
        await self._close(timeout, thread_or_task())

    @on_private_loop
    async def _close(self, timeout: Duration, caller: object) -> None:
        await self._context.process.close(seconds("timeout", timeout), caller)
