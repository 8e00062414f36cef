import re
from typing import Self

from .. import BusyError, Hold
from .._entries import digest
from .._grants import thread_or_task
from .._runtime import block
from .._transport import Request
from .._values import segment
from ._target import Target

_PLAIN_KEY = re.compile(r"[\w:.@=+-]{1,120}", re.ASCII)


class CacheLock:
    """A lock of the cluster, with the methods of a lock of redis-py. A hold belongs to the acquiring thread."""

    def __init__(
        self, target: Target, key: str, timeout: float | None, blocking: bool, blocking_timeout: float | None
    ) -> None:
        plain = _PLAIN_KEY.fullmatch(key) and key.strip(".")
        self.name = f"{target.name}/{key if plain else digest(key.encode(errors='surrogatepass'))}"
        self._client, self._lease = target.client, timeout or None
        self._blocking, self._blocking_timeout = blocking, blocking_timeout
        self._holds: dict[object, Hold] = {}

    def acquire(self, *, blocking: bool | None = None, blocking_timeout: float | None = None) -> bool:
        """Returns False if others still held the lock when the wait ended."""
        try:
            self._acquire(blocking, blocking_timeout)
        except BusyError:
            return False
        return True

    def release(self) -> None:
        """Raises `GrantLostError` if the lock was lost, for example because its timeout has passed."""
        hold = self._hold()
        del self._holds[thread_or_task()]
        hold.release()

    def locked(self) -> bool:
        """Returns whether any thread of any process holds the lock."""
        lock = block(self._client._inner._context.json(Request("GET", f"locks/{segment(self.name)}")))
        return bool(lock.get("holders"))

    def owned(self) -> bool:
        hold = self._holds.get(thread_or_task())
        return hold is not None and hold.held

    def reacquire(self) -> None:
        """Restarts the timeout."""
        if self._lease is None:
            raise ValueError(f"the lock {self.name} has no timeout; it is held until it is released")
        self._hold().extend(self._lease)

    def __enter__(self) -> Self:
        """Raises `BusyError` if others still held the lock when the wait ended."""
        self._acquire(None, None)
        return self

    def __exit__(self, *exc_info: object) -> None:
        self.release()

    def _acquire(self, blocking: bool | None, blocking_timeout: float | None) -> None:
        blocks = self._blocking if blocking is None else blocking
        limit = self._blocking_timeout if blocking_timeout is None else blocking_timeout
        self._holds[thread_or_task()] = self._client.lock(self.name, wait=limit if blocks else 0, lease=self._lease)

    def _hold(self) -> Hold:
        if (hold := self._holds.get(thread_or_task())) is None:
            raise RuntimeError(f"this thread has not acquired the lock {self.name}; call acquire first")
        return hold
