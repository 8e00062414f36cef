"""A session engine that keeps sessions in a cache without eviction. In an outage, it raises instead of losing them."""

from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from django.conf import settings
from django.contrib.sessions.backends.base import CreateError, SessionBase, UpdateError
from django.contrib.sessions.backends.cache import KEY_PREFIX
from django.core.cache import caches
from django.core.exceptions import ImproperlyConfigured

from .. import Entry, HoldfastError
from .._runtime import log
from ._entries import decode, encode, stored_key
from ._options import lifetime
from ._target import LazyCache
from .cache import HoldfastCache

__all__ = ["SessionStore"]


def session_backend() -> HoldfastCache:
    alias = settings.SESSION_CACHE_ALIAS
    if alias not in settings.CACHES or not isinstance(backend := caches[alias], HoldfastCache):
        raise ImproperlyConfigured(
            f"sessions use the nodes of CACHES[{alias!r}]; set its BACKEND to "
            "holdfast_client.django.cache.HoldfastCache, or name another alias in SESSION_CACHE_ALIAS"
        )
    return backend


@dataclass(frozen=True)
class _Place:
    """An entry that may hold a session."""

    cache: LazyCache
    key: str

    def read(self) -> Entry | None:
        return self.cache.call(lambda cache: cache.get(self.key))

    def write(self, data: str | bytes, ttl: float, new: bool) -> bool:
        try:
            return self.cache.call(lambda cache: cache.set(self.key, data, ttl=ttl, if_absent=new, if_present=not new))
        except HoldfastError as error:
            if error.status == 413:
                error.add_note("The session is too large. Store less in it, or use the session engine cached_db.")
            raise

    def delete(self) -> None:
        self.cache.call(lambda cache: cache.delete(self.key))


class SessionStore(SessionBase):  # type: ignore[misc]
    """Sessions have no tag, so `cache.clear()` leaves them."""

    _session_key: str | None

    def load(self) -> Any:
        for place in _places(self.session_key):
            if entry := place.read():
                try:
                    return decode(entry.data)
                except Exception:
                    log.warning("discarding a session that cannot be unpickled", exc_info=True)
        self._session_key = None
        return {}

    def exists(self, session_key: str | None) -> bool:
        return any(place.read() for place in _places(session_key))

    def create(self) -> None:
        while True:
            self._session_key = self._get_new_session_key()
            with suppress(CreateError):
                self.save(must_create=True)
                self.modified = True
                return

    def save(self, must_create: bool = False) -> None:
        data = encode(self._get_session(no_load=must_create))
        if self.session_key is None:
            self.create()
        elif (ttl := lifetime(self.get_expiry_age())) is None:
            self.delete()
        elif must_create:
            if not _places(self.session_key)[0].write(data, ttl, new=True):
                raise CreateError
        elif not any(place.write(data, ttl, new=False) for place in _places(self.session_key)):
            raise UpdateError  # another request has ended the session

    def delete(self, session_key: str | None = None) -> None:
        for place in _places(session_key or self.session_key):
            place.delete()

    @classmethod
    def clear_expired(cls) -> None:
        """The cluster removes expired sessions."""


def _places(session_key: str | None) -> list[_Place]:
    """A new session is stored in the first place. The last is that of Django's engine `cache`, whose sessions stay."""
    if not session_key:
        return []
    backend = session_backend()
    target, key = backend.target, KEY_PREFIX + session_key
    in_alias = _Place(target, stored_key(backend.make_key(key)))
    if target.settings.get("eviction") == "none":
        return [in_alias]
    sessions = LazyCache(target.client, f"{target.name}.sessions", {"eviction": "none"})
    # A new VERSION invalidates the cache, but must not end the sessions.
    return [_Place(sessions, stored_key(backend.make_key(key, version=1))), in_alias]
