"""A backend for Django's cache."""

import functools
import inspect
import math
import operator
import pickle
import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, TypeVar

from asgiref.sync import sync_to_async
from django.conf import settings
from django.core.cache.backends.base import DEFAULT_TIMEOUT, BaseCache

from .. import BatchError, Cache, CacheSettings, Entry, Holdfast, HoldfastError
from .._entries import DIGEST_MARKER, digest
from .._runtime import log
from .._values import seconds
from ._options import CLIENT_OPTIONS, LIFETIME_MAX, creating, creation_settings, known_options, shared, text_option

__all__ = ["HoldfastCache"]

T = TypeVar("T")

_TAGS = ("django",)
"""Every entry has this tag, because a writer may purge a tag, but only an operator may clear a cache."""

_SETTINGS = ("max_bytes", "eviction", "jitter", "copies", "backing")
_TIMEOUT_SECONDS = 8
"""If a leader stops responding, writes pause for over 4 s, and one attempt of three may go to that node."""

_NEEDS_DIGEST = re.compile(rf"\A(\.{{0,2}}\Z|{DIGEST_MARKER})|[\ud800-\udfff]|django\.contrib\.sessions\.")
"""The keys that the client would refuse or confuse with a digest. It replaces long keys itself.

Also those of sessions: they contain the cookie, and keys appear in errors, access logs and the audit trail.
"""

_SESSION_KEY = re.compile(r"django\.contrib\.sessions\.cache[a-z0-9]+")
"""A session that exists only in the cache, unlike one of the engine `cached_db`."""


class _Target:
    """The cache in the cluster that an alias uses."""

    def __init__(self, location: str | Sequence[str], given: object) -> None:
        options = known_options("OPTIONS", given, ["cache", "settings", *CLIENT_OPTIONS])
        self.name = text_option("cache", options.pop("cache", "django"))
        self.settings = creation_settings("settings", options.pop("settings", {}), CacheSettings, _SETTINGS)
        # The creation of the cache is subject to request_timeout, so each of the two is the other's default.
        limit = seconds("cache_timeout", options.get("cache_timeout") or _TIMEOUT_SECONDS)
        options.setdefault("cache_timeout", options.setdefault("request_timeout", limit))
        client = Holdfast(location.replace(";", ",") or None if isinstance(location, str) else location, **options)
        self.urls = frozenset(client._inner._context.config.urls)
        self.cache = client.cache(self.name)

    def create(self) -> None:
        self.cache.create(**self.settings)


class HoldfastCache(BaseCache):  # type: ignore[misc]
    """`LOCATION` has the URLs of the nodes. `OPTIONS` has `cache`, `settings` and the options of the client."""

    def __init__(self, location: str | Sequence[str], params: Mapping[str, Any]) -> None:
        super().__init__({name: value for name, value in params.items() if name != "OPTIONS"})
        self._arguments = location, params.get("OPTIONS", {})
        if not any(app.startswith(__package__) for app in settings.INSTALLED_APPS):
            shared(_Target, *self._arguments)  # without our system check, a wrong option fails Django's own

    @functools.cached_property
    def target(self) -> _Target:
        return shared(_Target, *self._arguments)

    def get(self, key: object, default: object = None, version: int | None = None) -> Any:
        entry = self._get(self._key(key, version))
        return _decode(entry.data) if entry else default

    def has_key(self, key: object, version: int | None = None) -> bool:
        return self._get(self._key(key, version)) is not None

    def get_many(self, keys: Iterable[T], version: int | None = None) -> dict[T, Any]:
        stored = {key: self._key(key, version) for key in keys}
        found = self._call(lambda cache: cache.get_many(stored.values()))
        return {key: _decode(entry.data) for key in stored if (entry := found.get(stored[key])) and not entry.stale}

    def set(self, key: object, value: object, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> None:
        stored, ttl = self._key(key, version), self._ttl(timeout)
        if ttl is None or not self._put(key, stored, value, ttl):
            self._call(lambda cache: cache.delete(stored))

    def add(self, key: object, value: object, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> bool:
        stored, ttl = self._key(key, version), self._ttl(timeout)
        return self._get(stored) is None if ttl is None else self._put(key, stored, value, ttl, if_absent=True)

    def set_many(self, data: Mapping[T, object], timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> list[T]:
        if (ttl := self._ttl(timeout)) is None:
            self.delete_many(data, version)
            return []
        stored = {key: self._key(key, version) for key in data}
        values = {stored[key]: _encode(value) for key, value in data.items()}
        try:
            self._call(lambda cache: cache.set_many(values, ttl=ttl, tags=_TAGS))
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
            return _decode(entry.data)
        return _decode(self.target.cache.get_or_load(stored, lambda: _encode(default()), ttl=ttl, tags=_TAGS))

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
            return await sync_to_async(_encode)(await value if inspect.isawaitable(value) else value)

        if (ttl := self._ttl(timeout)) is None:
            data = await load()
        else:
            data = await self.target.cache._inner.get_or_load(self._key(key, version), load, ttl=ttl, tags=_TAGS)
        return await sync_to_async(_decode)(data)

    def touch(self, key: object, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> bool:
        if (ttl := self._ttl(timeout)) is None:
            return self.delete(key, version)
        stored = self._key(key, version)
        while entry := self._get(stored):
            if self.target.cache.set(stored, entry, ttl=ttl, tags=_TAGS, if_version=entry.version):
                return True
        return False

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

    def clear(self) -> None:
        self._call(lambda cache: cache.purge(*_TAGS))

    # The inherited forms of these would bypass the batches and the atomic increment.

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

    def _key(self, key: object, version: int | None) -> str:
        text: str = self.make_and_validate_key(key, version)
        return digest(text.encode(errors="surrogatepass")) if _NEEDS_DIGEST.search(text) else text

    def _ttl(self, timeout: Any) -> float | None:
        """Converts a timeout to the client's `ttl`. Returns None if it expires at once."""
        limit: float | None = self.default_timeout if timeout is DEFAULT_TIMEOUT else timeout
        if limit is None:
            return math.inf
        return min(float(limit), LIFETIME_MAX) if float(limit) > 0 else None

    def _get(self, stored: str) -> Entry | None:
        entry = self._call(lambda cache: cache.get(stored))
        return None if entry is None or entry.stale else entry

    def _put(self, key: object, stored: str, value: object, ttl: float, if_absent: bool = False) -> bool:
        data = _encode(value)
        try:
            return self._call(lambda cache: cache.set(stored, data, ttl=ttl, tags=_TAGS, if_absent=if_absent))
        except HoldfastError as error:
            if error.status != 413:
                raise
            if _SESSION_KEY.fullmatch(str(key)):
                error.add_note("The session is too large. Store less in it, or use the session engine cached_db.")
                raise
            # Raising would fail a page that is merely too large to cache.
            log.warning("cannot cache a value of %d bytes in %s: %s", len(data), self.target.name, error)
            return False

    def _call(self, call: Callable[[Cache], T]) -> T:
        target = self.target
        return creating(lambda: call(target.cache), "cache-unknown", target.create)


def _encode(value: object) -> str | bytes:
    """Stores integers as text, which the server can increment."""
    if type(value) is int and -(2**63) <= value < 2**63:
        return str(value)
    return pickle.dumps(value, pickle.HIGHEST_PROTOCOL)


def _decode(data: str | bytes) -> Any:
    return pickle.loads(data) if isinstance(data, bytes) and data.startswith(pickle.PROTO) else int(data)
