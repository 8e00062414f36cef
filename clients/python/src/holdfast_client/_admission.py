"""Limits the requests in progress."""

import asyncio
import math
from dataclasses import dataclass, field
from time import monotonic
from weakref import WeakValueDictionary


@dataclass
class Admission:
    slots: asyncio.Semaphore
    served_at: float = -math.inf
    """When a request last had a definite outcome."""
    lines: WeakValueDictionary[str, asyncio.Lock] = field(default_factory=WeakValueDictionary)
    """Only the first request of each line waits for a slot, so the lines take turns."""


class Slot:
    """The place of one request among those in progress."""

    def __init__(self, admission: Admission, line: str) -> None:
        self._admission, self._line = admission, line
        self._held = False

    async def acquire(self) -> float:
        """Waits unless the slot is held, and returns the part of the wait in which other requests were served.

        Only the rest counts towards a timeout, so a burst may take any time, but fails as a whole in an outage.
        """
        if self._held:
            return 0
        admission, start = self._admission, monotonic()
        async with admission.lines.setdefault(self._line, asyncio.Lock()):
            self._held = await admission.slots.acquire()
        return max(0, admission.served_at - start)

    def release(self) -> None:
        if self._held:
            self._held = False
            self._admission.slots.release()
