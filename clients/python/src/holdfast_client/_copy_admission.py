"""Decides for which entries of one cache the client requests copies. Coherence does not depend on the decision.

Each entry has a balance, counted in plain reads: a hit adds one, and an invalidation subtracts the cost of a copy.
Without a copy, versions provide the same information. The cache has a balance too, because most entries are read too
rarely to be judged individually. Threads update the balances without a lock, since a lost update is harmless.
"""

import functools
from dataclasses import dataclass

HITS_MAX = 16
"""How many hits of a copy are counted."""

_ENTRIES_MAX = 1024
_COPY_COST = 3
_ENTRY_SUSPENDED = -8 * _COPY_COST
_ENTRY_PROFITABLE = _COPY_COST + 1
_ENTRY_MIN = _ENTRY_SUSPENDED - 2 * _COPY_COST
_CACHE_MAX = 32 * _COPY_COST
_UNCHANGED_READS_MAX = 256
"""After so many reads without a change, the cache's balance is reset: a long scan repeats no tracked entry."""


@dataclass(slots=True)
class _Account:
    balance: int = 0
    version: int | None = None


class CopyAdmission:
    def __init__(self) -> None:
        self.refused_until = 0.0
        """Until when no copy is requested, because the cache's settings do not allow any."""
        self._account = functools.lru_cache(_ENTRIES_MAX)(lambda key: _Account())
        self._balance = _CACHE_MAX
        self._unchanged_reads = 0

    def admits(self, key: str) -> bool:
        balance = self._account(key).balance
        return balance > _ENTRY_SUSPENDED if self._balance > 0 else balance >= _ENTRY_PROFITABLE

    def record_read(self, key: str, version: int) -> None:
        """Records a read that a node has answered. The version is 0 if the entry has no value."""
        self._unchanged_reads += 1
        if self._unchanged_reads >= _UNCHANGED_READS_MAX:
            self._balance, self._unchanged_reads = _CACHE_MAX, 0
        account = self._account(key)
        if account.version is not None:
            self._add(account, 1 if account.version == version else -_COPY_COST)
        account.version = version

    def record_hit(self, key: str) -> None:
        self._add(self._account(key), 1)

    def record_invalidation(self, key: str) -> None:
        account = self._account(key)
        self._add(account, -_COPY_COST)
        account.version = None

    def _add(self, account: _Account, amount: int) -> None:
        if account.balance > _ENTRY_SUSPENDED:  # a few counters must not suspend all other entries
            self._balance = max(-_CACHE_MAX, min(_CACHE_MAX, self._balance + amount))
            if amount < 0:
                self._unchanged_reads = 0
        account.balance = max(_ENTRY_MIN, min(HITS_MAX, account.balance + amount))
