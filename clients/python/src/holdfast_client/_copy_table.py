"""The copies of cache entries that a process holds under one lease."""

from collections import OrderedDict
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from time import monotonic, time
from typing import TYPE_CHECKING, NamedTuple, TypeAlias

from ._copy_admission import HITS_MAX, CopyAdmission

if TYPE_CHECKING:
    from ._entries import Entry

_OVERHEAD_BYTES = 700
"""The approximate memory of a copy without its key and value."""

Key: TypeAlias = tuple[str, str]
"""The name of a cache in Unicode NFC, and a stored key."""


class Moment(NamedTuple):
    """A point in time by both clocks, because the monotonic one may stop while the machine is suspended."""

    steady: float
    wall: float

    @classmethod
    def now(cls) -> "Moment":
        return cls(monotonic(), time())

    def plus(self, millis: int) -> "Moment":
        return Moment(self.steady + millis / 1000, self.wall + millis / 1000)

    def is_ahead(self) -> bool:
        return monotonic() < self.steady and time() < self.wall


@dataclass(slots=True)
class Copy:
    """The result of a read. All callers get the same entry, which is immutable and decodes its bytes for each."""

    entry: "Entry | None"
    negative: bool
    until: Moment
    admission: CopyAdmission
    hits: int = 0
    used: bool = False

    @property
    def needs_load(self) -> bool:
        return self.entry.stale if self.entry else not self.negative


class CopyTable:
    """Any thread can call `get`, without a lock. Only the private loop changes the table."""

    def __init__(self, lease: str, node: str, until: Moment, bytes_max: int) -> None:
        self.lease, self.node, self.until = lease, node, until
        self._bytes, self._bytes_max = 0, bytes_max
        self._copies: OrderedDict[Key, Copy] = OrderedDict()
        self._reads: dict[Key, object] = {}

    def get(self, key: Key) -> Copy | None:
        """Fetches the copy first. If the lease is valid afterwards, the node still waited for this client then."""
        copy = self._copies.get(key)
        if not (copy and self.until.is_ahead() and copy.until.is_ahead()):
            return None
        copy.used = True
        if copy.hits < HITS_MAX:
            copy.hits += 1
            copy.admission.record_hit(key[1])
        return copy

    @contextmanager
    def reading(self, key: Key) -> Iterator[object]:
        """Encloses a request, and yields the marker for `keep`."""
        marker = self._reads.setdefault(key, object())
        try:
            yield marker
        finally:
            if self._reads.get(key) is marker:
                del self._reads[key]

    def keep(self, key: Key, marker: object, copy: Copy) -> None:
        """Keeps the result of a read, unless an invalidation has arrived since the read began."""
        size = _size(key, copy)
        if self._reads.get(key) is marker and size <= self._bytes_max:
            self._remove(key)
            self._evict(self._bytes_max - size)
            self._copies[key] = copy
            self._bytes += size

    def invalidate(self, key: Key) -> None:
        self._reads.pop(key, None)
        if copy := self._remove(key):
            copy.admission.record_invalidation(key[1])

    def invalidate_cache(self, cache: str) -> None:
        for key in [key for key in (*self._reads, *self._copies) if key[0] == cache]:
            self._reads.pop(key, None)
            self._remove(key)

    def close(self) -> None:
        self._reads.clear()
        self._copies.clear()
        self.until, self._bytes = Moment(0, 0), 0

    def _evict(self, bytes_max: int) -> None:
        """Removes the oldest copies, but gives a second chance to those that have been read."""
        chances = len(self._copies)
        while self._bytes > bytes_max:
            key, copy = next(iter(self._copies.items()))
            if copy.used and chances:
                copy.used, chances = False, chances - 1
                self._copies.move_to_end(key)
            else:
                self._remove(key)

    def _remove(self, key: Key) -> Copy | None:
        if copy := self._copies.pop(key, None):
            self._bytes -= _size(key, copy)
        return copy


def _size(key: Key, copy: Copy) -> int:
    value = len(copy.entry.data) + len(copy.entry.content_type) if copy.entry else 0
    return _OVERHEAD_BYTES + len(key[1]) + value
