"""Lets the concurrent readers of one entry share a request.

A caller never uses a request that was already running when it arrived, because that may return a replaced value. It
waits for that request to end, and shares the next one with all callers that have arrived meanwhile.
"""

import asyncio
from collections.abc import Awaitable, Callable, Hashable
from time import monotonic
from typing import Any

from ._runtime import T
from ._transport import Request

_FAILED = object()


class SharedReads:
    def __init__(self) -> None:
        self._running: dict[Hashable, asyncio.Future[Any]] = {}

    async def read(self, key: Hashable, request: Request, send: Callable[[], Awaitable[T]]) -> tuple[T, bool]:
        """Returns a result, and whether it is that of the caller's own request, which `send` sends."""
        arrived, began_later = monotonic(), False
        while running := self._running.get(key):
            await asyncio.wait([running])
            if not running.cancelled():
                if running.result() is _FAILED:  # each caller gets its own error, within its own timeout
                    request.spent = monotonic() - arrived
                    return await send(), True
                if began_later:
                    return running.result(), False
            began_later = True
        running = self._running[key] = asyncio.get_running_loop().create_future()
        try:
            running.set_result(result := await send())
        except Exception:
            running.set_result(_FAILED)
            raise
        finally:
            del self._running[key]
            running.cancel()
        return result, True
