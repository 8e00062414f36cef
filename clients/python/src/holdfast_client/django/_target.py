from collections.abc import Callable, Sequence
from typing import TypeVar

from .. import Cache, CacheSettings, Holdfast
from .._values import seconds
from ._options import CLIENT_OPTIONS, creating, creation_settings, known_options, text_option

T = TypeVar("T")

_SETTINGS = ("max_bytes", "eviction", "jitter", "copies", "backing")
_TIMEOUT_SECONDS = 8
"""If a leader stops responding, writes pause for over 4 s, and one attempt of three may go to that node."""


class LazyCache:
    """A cache in the cluster that is created whenever it is missing."""

    def __init__(self, client: Holdfast, name: str, settings: CacheSettings) -> None:
        self.name, self.settings, self.cache = name, settings, client.cache(name)

    def call(self, call: Callable[[Cache], T]) -> T:
        return creating(lambda: call(self.cache), "cache-unknown", lambda: self.cache.create(**self.settings))


class Target(LazyCache):
    """The cache that an alias uses."""

    def __init__(self, location: str | Sequence[str], given: object) -> None:
        options = known_options("OPTIONS", given, ["cache", "settings", "local_copies", *CLIENT_OPTIONS])
        name = text_option("cache", options.pop("cache", "django"))
        settings = creation_settings("settings", options.pop("settings", {}), CacheSettings, _SETTINGS)
        if not isinstance(local_copies := options.pop("local_copies", False), bool):
            raise TypeError(f"'local_copies' must be True or False, but is {local_copies!r}")
        # The creation of the cache is subject to request_timeout, so each of the two is the other's default.
        limit = seconds("cache_timeout", options.get("cache_timeout") or _TIMEOUT_SECONDS)
        options.setdefault("cache_timeout", options.setdefault("request_timeout", limit))
        self.client = Holdfast(location.replace(";", ",") or None if isinstance(location, str) else location, **options)
        super().__init__(self.client, name, settings)
        if local_copies:
            self.settings["client_copies"], self.cache = True, self.cache.with_local_copies()
        self.urls = frozenset(self.client._inner._context.config.urls)
        self.timeout = options["cache_timeout"]
