"""Covers what Django's own tests of session engines do not: outages, older sessions and the system check."""

import os
import random
from collections.abc import Iterator
from importlib import import_module
from typing import Any

import django
import pytest
from django.contrib.sessions.backends.base import UpdateError
from django.contrib.sessions.middleware import SessionMiddleware
from django.core import checks
from django.core.cache import cache
from django.core.handlers.exception import convert_exception_to_response
from django.http import HttpResponse
from django.test import RequestFactory, override_settings
from stub_node import StubNode
from support import TIMEOUT

from holdfast_client import Holdfast, HoldfastError
from holdfast_client.django.sessions import SessionStore

os.environ["DJANGO_SETTINGS_MODULE"] = "django_site"
django.setup()

OURS, DJANGOS = "holdfast_client.django.sessions", "django.contrib.sessions.backends.cache"
urlpatterns: list[object] = []


def alias(url: str, **options: object) -> dict[str, object]:
    return {"BACKEND": "holdfast_client.django.cache.HoldfastCache", "LOCATION": url, "OPTIONS": options}


def saved(engine: str = OURS) -> Any:
    session = import_module(engine).SessionStore()
    session["user"] = 1
    session.save()
    return session


@pytest.fixture
def default(url: str, name: str) -> Iterator[dict[str, object]]:
    default = alias(url, cache=name, cache_timeout=TIMEOUT)
    with override_settings(CACHES={"default": default}):
        yield default


def test_outage_fails_the_request_and_keeps_the_cookie(stub: StubNode) -> None:
    stub.respond = lambda _: stub.hang()
    request = RequestFactory().get("/", headers={"Cookie": "sessionid=secret00"})
    view = convert_exception_to_response(lambda request: HttpResponse(request.session.get("user")))
    caches = {"default": alias(stub.url, cache_timeout=0.2)}
    with override_settings(CACHES=caches, SESSION_ENGINE=OURS, ROOT_URLCONF=__name__):
        response = SessionMiddleware(view)(request)
    assert (response.status_code, dict(response.cookies)) == (500, {})


def test_session_outlasts_the_invalidation_of_the_cache(default: Any, client: Holdfast, name: str) -> None:
    session = saved()
    cache.clear()
    cache.delete_pattern("*")
    client.cache(name).clear()
    with override_settings(CACHES={"default": default | {"VERSION": 2}}):
        assert SessionStore(session.session_key)["user"] == 1
    with override_settings(CACHES={"default": default | {"KEY_PREFIX": "another site"}}):
        assert not SessionStore().exists(session.session_key)
    assert not client.cache(f"{name}.sessions").create(eviction="none")


@pytest.mark.parametrize("former", ["default", "sessions"])
def test_session_of_djangos_engine_stays_valid(default: Any, url: str, name: str, former: str) -> None:
    sessions = alias(url, cache=f"{name}.sessions", settings={"eviction": "none"}, cache_timeout=TIMEOUT)
    old_settings = override_settings(CACHES={"default": default, "sessions": sessions}, SESSION_CACHE_ALIAS=former)
    with old_settings:
        key = saved(DJANGOS).session_key
        assert SessionStore(key)["user"] == 1

    session = SessionStore(key)
    session["user"] += 1
    session.save()
    with old_settings:
        assert import_module(DJANGOS).SessionStore(key)["user"] == 2

    SessionStore(key).flush()
    with pytest.raises(UpdateError):
        session.save()
    assert not session.exists(key)


@pytest.mark.usefixtures("default")
def test_oversized_session_raises_and_keeps_its_data() -> None:
    existing = saved()
    for session in (existing, SessionStore()):
        session["upload"] = random.Random(1).randbytes(1024 * 1024)
        with pytest.raises(HoldfastError, match="cached_db"):
            session.save()
    assert dict(SessionStore(existing.session_key).items()) == {"user": 1}


@pytest.mark.parametrize(
    ("engine", "used", "errors"),
    [(OURS, "default", 0), (OURS, "local", 1), (OURS, "typo", 1), (DJANGOS, "default", 1), (DJANGOS, "local", 0)],
)
def test_system_check_requires_engine_and_backend_to_match(engine: str, used: str, errors: int) -> None:
    local = {"BACKEND": "django.core.cache.backends.locmem.LocMemCache"}
    caches = {"default": alias("http://127.0.0.1:1"), "local": local}
    with override_settings(CACHES=caches, SESSION_ENGINE=engine, SESSION_CACHE_ALIAS=used):
        assert [message.id for message in checks.run_checks(tags=["caches"])] == ["holdfast.E004"] * errors
