from collections.abc import Iterator
from importlib import import_module

import django
from django.apps import AppConfig
from django.conf import settings
from django.core import checks
from django.core.cache import caches
from django.core.exceptions import ImproperlyConfigured

from .cache import HoldfastCache
from .sessions import session_backend

_DJANGOS_SESSIONS = "django.contrib.sessions.backends.cache"
_OUR_SESSIONS = "holdfast_client.django.sessions"


class HoldfastConfig(AppConfig):  # type: ignore[misc]
    name = "holdfast_client.django"
    label = "holdfast_client"

    def ready(self) -> None:
        checks.register(check_caches, checks.Tags.caches)
        checks.register(check_sessions, checks.Tags.caches)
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


def check_sessions(**kwargs: object) -> Iterator[checks.CheckMessage]:
    try:
        session_backend()
    except ImproperlyConfigured as error:
        if settings.SESSION_ENGINE == _OUR_SESSIONS:
            yield checks.Error(str(error), obj="SESSION_ENGINE", id="holdfast.E004")
    else:
        if settings.SESSION_ENGINE == _DJANGOS_SESSIONS:
            message = "This engine logs a visitor out whenever it cannot reach the cluster"
            hint = f"Set SESSION_ENGINE to {_OUR_SESSIONS!r}. Existing sessions stay valid."
            yield checks.Error(message, hint, obj="SESSION_ENGINE", id="holdfast.E004")
