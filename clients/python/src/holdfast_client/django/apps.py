from collections.abc import Iterator
from importlib import import_module

import django
from django.apps import AppConfig
from django.conf import settings
from django.core import checks
from django.core.cache import caches
from django.core.exceptions import ImproperlyConfigured

from .cache import HoldfastCache

_CACHED_SESSIONS = "django.contrib.sessions.backends.cache"


class HoldfastConfig(AppConfig):  # type: ignore[misc]
    name = "holdfast_client.django"
    label = "holdfast_client"

    def ready(self) -> None:
        checks.register(check_caches, checks.Tags.caches)
        if django.VERSION >= (6,):
            import_module("django.tasks")  # only its import registers the check of the task backends


def check_caches(**kwargs: object) -> Iterator[checks.CheckMessage]:
    """Checks the options of all caches, without a request to the cluster."""
    first_aliases: dict[tuple[frozenset[str], str], str] = {}
    for alias in settings.CACHES:
        if not isinstance(backend := caches[alias], HoldfastCache):
            continue
        try:
            target = backend.target
        except ImproperlyConfigured as error:
            yield checks.Error(str(error), obj=f"CACHES[{alias!r}]", id="holdfast.E001")
            continue
        first = first_aliases.setdefault((target.urls, target.name), alias)
        if caches[first].target.settings != target.settings:
            message = f"CACHES[{first!r}] also uses the cache {target.name!r}, but with other settings"
            hint = "Give each alias its own cache with the option 'cache'."
            yield checks.Error(message, hint, obj=f"CACHES[{alias!r}]", id="holdfast.E002")
        if _holds_sessions(alias) and target.settings.get("eviction") != "none":
            message = "This cache holds the only copy of the sessions, but may evict them before they expire"
            hint = "Give them their own alias with OPTIONS = {'cache': 'sessions', 'settings': {'eviction': 'none'}}."
            yield checks.Warning(message, hint, obj=f"CACHES[{alias!r}]", id="holdfast.W001")


def _holds_sessions(alias: str) -> bool:
    return bool(settings.SESSION_ENGINE == _CACHED_SESSIONS and alias == settings.SESSION_CACHE_ALIAS)
