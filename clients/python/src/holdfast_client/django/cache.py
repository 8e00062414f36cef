"""A backend for Django's cache."""

import functools
import inspect
import math
import operator
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from typing import Any, TypeVar

from asgiref.sync import sync_to_async
from django.conf import settings
from django.core.cache.backends.base import DEFAULT_TIMEOUT, BaseCache
from django.core.exceptions import SynchronousOnlyOperation

from .. import BatchError, Cache, Entry, HoldfastError
from .._entries import digest
from .._runtime import log
from ._entries import PREFIX_BYTES_MAX, decode, encode, stored_key, visible_part
from ._lock import CacheLock
from ._options import lifetime, shared
from ._target import Target

__all__ = ["CacheLock", "HoldfastCache"]

T = TypeVar("T")


class HoldfastCache(BaseCache):  # type: ignore[misc]
    """`LOCATION` has the URLs of the nodes. `OPTIONS` has `cache`, `settings`, `local_copies` and client options."""

    def __init__(self, location: str | Sequence[str], params: Mapping[str, Any]) -> None:
        super().__init__({name: value for name, value in params.items() if name != "OPTIONS"})
        self._arguments = location, params.get("OPTIONS", {})
        if not any(app.startswith(__package__) for app in settings.INSTALLED_APPS):
            shared(Target, *self._arguments)  # without our system check, a wrong option fails Django's own

    @functools.cached_property
    def target(self) -> Target:
        return shared(Target, *self._arguments)

    @functools.cached_property
    def _tags(self) -> tuple[str]:
        """Selects the entries with this `KEY_PREFIX`. A writer may purge a tag, but may not clear a cache."""
        return (f"django:{digest(str(self.key_prefix).encode())[-16:]}" if self.key_prefix else "django",)

    def get(self, key: object, default: object = None, version: int | None = None) -> Any:
        entry = self._get(self._key(key, version))
        return decode(entry.data) if entry else default

    async def aget(self, key: object, default: object = None, version: int | None = None) -> Any:
        """Reads a local copy without switching to a thread, unless unpickling it runs a query."""
        if (copies := self.target.cache._inner._copies) and (copy := copies.get(self._key(key, version))):
            with suppress(SynchronousOnlyOperation):
                return decode(copy.entry.data) if copy.entry and not copy.entry.stale else default
        return await super().aget(key, default, version)

    def has_key(self, key: object, version: int | None = None) -> bool:
        return self._get(self._key(key, version)) is not None

    def get_many(self, keys: Iterable[T], version: int | None = None) -> dict[T, Any]:
        stored = {key: self._key(key, version) for key in keys}
        found = self._call(lambda cache: cache.get_many(stored.values()))
        return {key: decode(entry.data) for key in stored if (entry := found.get(stored[key])) and not entry.stale}

    def set(self, key: object, value: object, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> None:
        stored, ttl = self._key(key, version), self._ttl(timeout)
        if ttl is None or not self._put(stored, value, ttl):
            self._call(lambda cache: cache.delete(stored))

    def add(self, key: object, value: object, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> bool:
        stored, ttl = self._key(key, version), self._ttl(timeout)
        return self._get(stored) is None if ttl is None else self._put(stored, value, ttl, if_absent=True)

    def set_many(self, data: Mapping[T, object], timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> list[T]:
        if (ttl := self._ttl(timeout)) is None:
            self.delete_many(data, version)
            return []
        stored = {key: self._key(key, version) for key in data}
        values = {stored[key]: encode(value) for key, value in data.items()}
        try:
            self._call(lambda cache: cache.set_many(values, ttl=ttl, tags=self._tags))
        except BatchError as error:
            log.warning("cannot cache some values in %s: %s", self.target.name, error)
            refused = {key for key, result in zip(values, error.results, strict=True) if result != key}
            self._call(lambda cache: cache.delete_many(refused))
            return [key for key in data if stored[key] in refused]
        return []

    def get_or_set(
        self, key: object, default: object, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None
    ) -> Any:
        if not callable(default) or (ttl := self._ttl(timeout)) is None:
            return super().get_or_set(key, default, timeout, version)
        if entry := self._get(stored := self._key(key, version)):
            return decode(entry.data)
        # The other caller's load may need something that this one holds, such as a row lock.
        cache, wait = self.target.cache, self.target.timeout
        return decode(cache.get_or_load(stored, lambda: encode(default()), ttl=ttl, tags=self._tags, wait=wait))

    async def aget_or_set(
        self, key: object, default: object, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None
    ) -> Any:
        """Waits for another caller's load without occupying a thread. `default` may also be a coroutine function."""
        if not callable(default):
            return await super().aget_or_set(key, default, timeout, version)
        if (found := await self.aget(key, self._missing_key, version)) is not self._missing_key:
            return found

        async def load() -> str | bytes:
            value = default()
            # Pickling a queryset runs its query, which Django refuses on an event loop.
            return await sync_to_async(encode)(await value if inspect.isawaitable(value) else value)

        if (ttl := self._ttl(timeout)) is None:
            data = await load()
        else:
            cache, wait = self.target.cache._inner, self.target.timeout
            data = await cache.get_or_load(self._key(key, version), load, ttl=ttl, tags=self._tags, wait=wait)
        return await sync_to_async(decode)(data)

    def touch(self, key: object, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> bool:
        if (ttl := self._ttl(timeout)) is None:
            return self.delete(key, version)
        stored = self._key(key, version)
        return self._call(lambda cache: cache.touch(stored, ttl=ttl))

    def ttl(self, key: object, version: int | None = None) -> int | None:
        """Returns the remaining seconds, as django-redis does: 0 if the key is missing, None if it never expires."""
        remaining = self._remaining(key, version)
        return None if remaining == math.inf else math.ceil(remaining)

    def incr_version(self, key: object, delta: int = 1, version: int | None = None) -> int:
        """Keeps the entry's lifetime, unlike the inherited method."""
        old: int = self.version if version is None else version
        value, remaining = self.get(key, self._missing_key, old), self._remaining(key, old)
        if value is self._missing_key or not remaining:
            raise ValueError(f"Key {key!r} not found; add it first")
        if delta:
            self.set(key, value, None if remaining == math.inf else remaining, old + delta)
            self.delete(key, old)
        return old + delta

    def incr(self, key: object, delta: int = 1, version: int | None = None) -> int:
        stored, amount = self._key(key, version), operator.index(delta)
        try:
            value = self._call(lambda cache: cache.increment_existing(stored, amount))
        except HoldfastError as error:
            if error.code == "not-a-number":
                raise TypeError(f"the value of {key!r} is not a 64-bit integer; use get and set") from error
            if error.code == "number-overflow":
                raise OverflowError(f"the value of {key!r} would exceed 64 bits; use get and set") from error
            raise
        if value is None:
            raise ValueError(f"Key {key!r} not found; add it first")
        return value

    def delete(self, key: object, version: int | None = None) -> bool:
        stored = self._key(key, version)
        return self._call(lambda cache: cache.remove(stored))

    def delete_many(self, keys: Iterable[object], version: int | None = None) -> None:
        stored = [self._key(key, version) for key in keys]
        self._call(lambda cache: cache.delete_many(stored))

    def delete_pattern(self, pattern: str, version: int | None = None) -> int:
        """Deletes the keys that match a pattern of the form `prefix*`, and returns their number."""
        if not pattern.endswith("*") or any(each in pattern[:-1] for each in "*?[\\"):
            raise ValueError(f"the pattern {pattern!r} must be a prefix followed by *; call delete_many for other keys")
        prefix = self.make_key(pattern[:-1], version)
        if not self.make_key(pattern, version).startswith(prefix):
            raise ValueError("KEY_FUNCTION does not end its result with the key; change it, or call delete_many")
        if visible_part(prefix) != prefix:
            raise ValueError(f"the prefix must be valid text of at most {PREFIX_BYTES_MAX} bytes; shorten it")
        return self._call(lambda cache: cache.delete_prefix(prefix))

    def lock(
        self,
        key: object,
        *,
        version: int | None = None,
        timeout: float | None = None,
        blocking: bool = True,
        blocking_timeout: float | None = None,
    ) -> CacheLock:
        """Returns a lock that is not acquired yet, as django-redis does."""
        text = self.make_and_validate_key(key, version)
        return CacheLock(self.target, text, timeout, blocking, blocking_timeout)

    def clear(self) -> None:
        self._call(lambda cache: cache.purge(*self._tags))

    # The inherited forms of these would bypass the batches and the atomic increment, or lose a lifetime.

    async def aget_many(self, keys: Iterable[T], version: int | None = None) -> dict[T, Any]:
        return await sync_to_async(self.get_many)(keys, version)

    async def aset_many(
        self, data: Mapping[T, object], timeout: Any = DEFAULT_TIMEOUT, version: int | None = None
    ) -> list[T]:
        return await sync_to_async(self.set_many)(data, timeout, version)

    async def adelete_many(self, keys: Iterable[object], version: int | None = None) -> None:
        await sync_to_async(self.delete_many)(keys, version)

    async def aincr(self, key: object, delta: int = 1, version: int | None = None) -> int:
        return await sync_to_async(self.incr)(key, delta, version)

    async def aincr_version(self, key: object, delta: int = 1, version: int | None = None) -> int:
        return await sync_to_async(self.incr_version)(key, delta, version)

    def _key(self, key: object, version: int | None) -> str:
        return stored_key(self.make_and_validate_key(key, version))

    def _ttl(self, timeout: Any) -> float | None:
        return lifetime(self.default_timeout if timeout is DEFAULT_TIMEOUT else timeout)

    def _remaining(self, key: object, version: int | None) -> float:
        stored = self._key(key, version)
        return self._call(lambda cache: cache.remaining(stored))

    def _get(self, stored: str) -> Entry | None:
        entry = self._call(lambda cache: cache.get(stored))
        return None if entry is None or entry.stale else entry

    def _put(self, stored: str, value: object, ttl: float, if_absent: bool = False) -> bool:
        data = encode(value)
        try:
            return self._call(lambda cache: cache.set(stored, data, ttl=ttl, tags=self._tags, if_absent=if_absent))
        except HoldfastError as error:
            if error.status != 413:
                raise
            # Raising would fail a page that is merely too large to cache.
            log.warning("cannot cache a value of %d bytes in %s: %s", len(data), self.target.name, error)
            return False

    def _call(self, call: Callable[[Cache], T]) -> T:
        return self.target.call(call)
