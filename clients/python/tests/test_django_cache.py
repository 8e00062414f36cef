"""Covers what Django's own tests do not: concurrency, the limits of the server, outages and the options."""

import asyncio
import os
import pickle
import random
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from importlib import import_module
from typing import Any

import django
import pytest
from django.core import checks
from django.core.cache import cache, caches
from django.core.exceptions import ImproperlyConfigured
from django.test import override_settings
from stub_node import Reply, StubNode
from support import TIMEOUT, eventually

from holdfast_client import BusyError, GrantLostError, Holdfast, UnavailableError, _http
from holdfast_client._entries import digest
from holdfast_client._runtime import block
from holdfast_client._transport import Request

os.environ["DJANGO_SETTINGS_MODULE"] = "django_site"
django.setup()

pytestmark = pytest.mark.filterwarnings("ignore::django.core.cache.CacheKeyWarning")

OVERSIZED = random.Random(1).randbytes(1024 * 1024)


def alias(url: str, **options: object) -> dict[str, object]:
    return {"BACKEND": "holdfast_client.django.cache.HoldfastCache", "LOCATION": url, "OPTIONS": options}


@pytest.fixture
def backend(url: str, name: str) -> Iterator[Any]:
    verbatim = {"KEY_FUNCTION": lambda key, prefix, version: key}
    with override_settings(CACHES={"default": alias(url, cache=name, cache_timeout=TIMEOUT) | verbatim}):
        yield caches["default"]


@pytest.mark.parametrize("value", [None, True, 0, -(2**63), 2**63, 1.5, "7", b"7", b"\x80", {1: {2}}])
def test_value_keeps_its_type(backend: Any, value: object) -> None:
    backend.set("set", value)
    backend.set_many({"batch": value})
    loaded = [backend.get_or_set("load", lambda: value), backend.get_or_set("load", pytest.fail)]
    for found in [backend.get("set", "missing"), backend.get_many(["batch"])["batch"], *loaded]:
        assert (type(found), found) == (type(value), value)


def test_local_copies_serve_hits_and_follow_other_writers(url: str, name: str, requests: list[str]) -> None:
    options = {"cache": name, "cache_timeout": TIMEOUT}
    with override_settings(
        CACHES={"default": alias(url, local_copies=True, **options), "plain": alias(url, **options)}
    ):

        def reads_locally(expected: object) -> bool:
            requests.clear()
            cache.get("k").append("changed by a caller")
            values = [cache.get("k"), asyncio.run(cache.aget("k")), cache.get_or_set("k", pytest.fail)]
            assert [*values, cache.get_many(["k"])["k"]] == [expected] * 4
            return not any(f"{name}/entries" in line for line in requests)

        cache.set("k", ["old"])
        eventually(lambda: reads_locally(["old"]))
        caches["plain"].set("k", ["new"])
        eventually(lambda: reads_locally(["new"]))
        cache.clear()
        assert (cache.get("k", "missing"), asyncio.run(cache.aget("k", "missing"))) == ("missing", "missing")


def test_keys_that_the_server_refuses_have_distinct_entries(backend: Any) -> None:
    keys = ["", ".", "..", "a\0", "\ud800", "\ud801", "?", "x" * 513, digest(b"x" * 513), "a/b%2F;c\\"]
    assert backend.set_many({key: number for number, key in enumerate(keys)}) == []
    assert [backend.incr(key) - 1 for key in keys] == [backend.get(key) - 1 for key in keys] == list(range(len(keys)))
    backend.delete_many(keys)
    assert backend.get_many(keys) == {}


def test_timeouts_follow_djangos_convention(backend: Any, client: Holdfast, name: str) -> None:
    def remaining_days(key: str) -> object:
        line = block(client._inner._context.json(Request("GET", f"caches/{name}/entries/{key}/line")))
        return line.get("freshMillis") and round(line["freshMillis"] / 86_400_000)

    backend.set("for ever", 1, None)
    backend.set("long", 1, 10**9)
    assert (remaining_days("for%20ever"), remaining_days("long")) == (None, 365)
    assert backend.touch("long", 2 * 86_400)
    assert backend.incr("long") == remaining_days("long") == 2
    assert not backend.add("long", 1, 0)
    backend.set("long", 1, 0)
    assert backend.add("long", 1, -1)
    assert backend.get_or_set("long", lambda: 3, 0) == 3
    assert not backend.touch("long")


def test_oversized_value_removes_the_old_one(backend: Any, caplog: pytest.LogCaptureFixture) -> None:
    backend.set_many({"a": 1, "b": 1, "c": 1})
    backend.set("a", OVERSIZED)
    assert backend.set_many({"b": OVERSIZED, "c": OVERSIZED + OVERSIZED[::-1], "d": 2}) == ["b", "c"]
    assert not backend.add("a", OVERSIZED)
    assert backend.get_or_set("a", lambda: OVERSIZED) == OVERSIZED
    assert backend.get_many("abcd") == {"d": 2}
    assert "cannot cache a value" in caplog.text


def test_large_value_is_compressed_into_an_ordinary_pickle(backend: Any, client: Holdfast, name: str) -> None:
    page = "<url>https://shop.example/products</url>" * 50_000
    backend.set("page", page)
    entry = client.cache(name).get("page")
    assert entry
    assert backend.get("page") == pickle.loads(entry.data) == page


def test_oversized_copy_of_a_database_session_removes_the_old_copy(backend: Any) -> None:
    with override_settings(INSTALLED_APPS=["django.contrib.sessions"]):
        key = import_module("django.contrib.sessions.backends.cached_db").SessionStore("secret00").cache_key
    backend.set(key, 1)
    backend.set(key, OVERSIZED)
    assert not backend.has_key(key)


def test_large_batch_does_not_wait_for_a_rejection(backend: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_http, "_REJECTION_SECONDS", TIMEOUT)  # outlasts an attempt, as with the default timeout
    values = {f"k{number}": bytes(100_000) for number in range(15)}
    assert backend.set_many(values | {"oversized": OVERSIZED + OVERSIZED[:500_000:-1]}) == ["oversized"]
    assert backend.get_many(values) == values


@pytest.mark.parametrize("engine", ["holdfast_client.django.sessions", "django.contrib.sessions.backends.cached_db"])
def test_session_key_does_not_leave_the_process(stub: StubNode, engine: str) -> None:
    stub.respond = lambda _: Reply(b"1")
    with override_settings(
        CACHES={"default": alias(stub.url, cache_timeout=TIMEOUT)}, INSTALLED_APPS=["django.contrib.sessions"]
    ):
        assert import_module(engine).SessionStore().exists("secret00")
    [request] = stub.requests
    assert "secret00" not in request.line


def test_deleted_cache_is_created_again(backend: Any, client: Holdfast, name: str) -> None:
    backend.set("k", 1)
    block(client._inner._context.json(Request("DELETE", f"caches/{name}")))
    assert backend.get("k") is None
    assert not client.cache(name).create()


def test_clear_removes_the_entries_of_every_kind_of_write(backend: Any) -> None:
    backend.set("a", 1)
    backend.add("b", 1)
    backend.set_many({"c": 1})
    backend.get_or_set("d", lambda: 1)
    asyncio.run(backend.aget_or_set("e", lambda: 1))
    assert backend.touch("a")
    assert backend.incr("b") == 2
    assert len(backend.get_many("abcde")) == 5
    backend.clear()
    assert backend.get_many("abcde") == {}


def test_clear_and_delete_pattern_keep_the_entries_of_other_prefixes(url: str, name: str) -> None:
    keys = ["cart:1", "cart:" + "x" * 600, "cart:\0", "carts"]
    aliases = {each: alias(url, cache=name, cache_timeout=TIMEOUT) | {"KEY_PREFIX": each} for each in ("", "a", "b")}
    with override_settings(CACHES=aliases | {"default": aliases[""]}):
        for each in aliases:
            caches[each].set_many(dict.fromkeys(keys, 1))
        assert caches["a"].delete_pattern("cart:*") == 3
        assert [len(caches[each].get_many(keys)) for each in aliases] == [4, 1, 4]
        caches["a"].clear()
        caches[""].clear()
        assert [len(caches[each].get_many(keys)) for each in aliases] == [0, 0, 4]


@pytest.mark.parametrize("pattern", ["cart", "*:cart*", "cart?*", "[ab]*", "x" * 401 + "*"])
def test_pattern_that_is_no_prefix_is_refused(backend: Any, pattern: str) -> None:
    with pytest.raises(ValueError, match="prefix"):
        backend.delete_pattern(pattern)


def test_touch_is_one_request(stub: StubNode) -> None:
    stub.respond = lambda _: Reply(b"{}")
    with override_settings(CACHES={"default": alias(stub.url, cache_timeout=TIMEOUT)}):
        assert cache.touch("k", 60)
    assert [request.line.split()[1].rpartition("/")[2] for request in stub.requests] == ["touch?ttl=60000ms"]


def test_new_version_keeps_the_lifetime(url: str, name: str) -> None:
    with override_settings(CACHES={"default": alias(url, cache=name, cache_timeout=TIMEOUT)}):
        cache.set("day", 1, 86_400)
        cache.set("always", 1, None)
        assert cache.incr_version("day") == asyncio.run(cache.aincr_version("always")) == 2
        assert 86_000 < cache.ttl("day", version=2) <= 86_400
        assert (cache.ttl("always", version=2), cache.ttl("day")) == (None, 0)


def test_lock_excludes_other_threads_until_it_is_released_or_times_out(backend: Any) -> None:
    lock = backend.lock("../import \u200b", blocking=False)
    with ThreadPoolExecutor(1) as other:
        with lock:
            assert (lock.owned(), other.submit(lock.owned).result()) == (True, False)
            assert other.submit(lock.locked).result()
            assert not other.submit(lock.acquire).result()
            assert isinstance(other.submit(lock.__enter__).exception(), BusyError)
            assert isinstance(other.submit(lock.release).exception(), RuntimeError)
        assert other.submit(lock.acquire).result()
        other.submit(lock.release).result()
    assert not lock.locked()
    with pytest.raises(TypeError):
        backend.lock("k", 30)  # a timeout in the position of the version would select another lock

    short = backend.lock("k", timeout=0.2)
    assert short.acquire()
    with backend.lock("k", blocking_timeout=TIMEOUT), pytest.raises(GrantLostError):
        short.release()


def test_wait_for_a_blocked_load_ends(backend: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(backend.target, "timeout", 0.2)
    row, loading = threading.Lock(), threading.Event()

    def load() -> str:
        loading.set()
        with row:
            return "first"

    with ThreadPoolExecutor(1) as other:
        with row:
            first = other.submit(backend.get_or_set, "k", load)
            assert loading.wait(TIMEOUT)
            assert backend.get_or_set("k", lambda: "own") == "own"
            assert asyncio.run(backend.aget_or_set("k", lambda: "own")) == "own"
        assert first.result() == backend.get("k") == "first"


def test_stale_entry_is_a_miss(backend: Any, client: Holdfast, name: str) -> None:
    client.cache(name).create(stale_while_revalidate=600)
    backend.set("k", 1, 0.01)
    eventually(lambda: (entry := client.cache(name).get("k")) and entry.stale)
    assert (backend.get("k"), backend.get_many(["k"]), backend.touch("k")) == (None, {}, False)


def test_incr_refuses_other_values(backend: Any) -> None:
    backend.set_many({"text": "1", "largest": 2**63 - 1})
    for key, error in {"missing": ValueError, "text": TypeError, "largest": OverflowError}.items():
        with pytest.raises(error, match=key):
            backend.incr(key)


def test_threads_share_one_client_and_one_load(backend: Any) -> None:
    loads, barrier = [], threading.Barrier(16)

    def load() -> str:
        loads.append(1)
        time.sleep(0.2)
        return "value"

    def read(_: int) -> object:
        barrier.wait()
        return cache.get_or_set("k", load), cache.target

    with ThreadPoolExecutor(16) as threads:
        assert set(threads.map(read, range(16))) == {("value", backend.target)}
    assert loads == [1]


def test_delete_during_a_load_keeps_its_value_out(backend: Any) -> None:
    assert backend.get_or_set("k", lambda: backend.delete("k") or "outdated") == "outdated"
    assert not backend.has_key("k")


def test_asynchronous_methods_are_atomic_and_share_a_load(backend: Any) -> None:
    loads = []

    async def load() -> int:
        loads.append(1)
        await asyncio.sleep(0.2)
        return 0

    async def main() -> None:
        assert await asyncio.gather(*(backend.aget_or_set("n", load) for _ in range(20))) == [0] * 20
        assert sorted(await asyncio.gather(*(backend.aincr("n") for _ in range(20)))) == list(range(1, 21))
        assert await backend.aset_many({"a": 1, "b": OVERSIZED}) == ["b"]
        await backend.adelete_many(["n"])
        assert await backend.aget_many(["a", "b", "n"]) == {"a": 1}

    asyncio.run(main())
    assert loads == [1]


def test_outage_raises_and_then_fails_without_a_request(stub: StubNode) -> None:
    stub.respond = lambda _: stub.hang()
    with override_settings(CACHES={"default": alias(stub.url, cache_timeout=0.5)}):
        with pytest.raises(UnavailableError, match="GET caches/django/entries"):
            cache.get("k")
        with pytest.raises(UnavailableError, match="was not sent"):
            cache.get_or_set("k", pytest.fail)


def test_default_timeout_outlasts_the_replacement_of_a_frozen_leader(stub: StubNode) -> None:
    pause = iter([Reply(b"{}", [("Retry-After", "5")], 429)])
    stub.respond = lambda _: next(pause, {"value": 7})
    with override_settings(CACHES={"default": alias(stub.url)}):
        assert cache.incr("k") == 7


@pytest.mark.parametrize(
    ("options", "remedy"),
    [
        ({"MAX_ENTRIES": 5}, "cannot have 'MAX_ENTRIES'; remove it, or use one of cache, settings, local_copies"),
        ({"cache": 1}, "'cache' must be a string"),
        ({"settings": "none"}, "'settings' must be a dict"),
        ({"settings": {"stale_if_error": 5}}, "use one of max_bytes, eviction"),
        ({"settings": {"eviction": "lru"}}, "must be one of ('use', 'written', 'none')"),
        ({"settings": {"max_bytes": "1GB"}}, "max_bytes must be an integer"),
        ({"cache_timeout": "5s"}, "cache_timeout must be a number of seconds"),
        ({"local_copies": "yes"}, "must be True or False"),
        ({"local_copy_bytes": 0}, "must be a positive integer"),
        ({"key_file": "/missing/key"}, "/missing/key"),
    ],
)
def test_wrong_option_fails_the_system_check(options: dict[str, object], remedy: str) -> None:
    with override_settings(CACHES={"default": alias("http://127.0.0.1:1", **options)}):
        [error] = checks.run_checks(tags=["caches"])
        assert (error.id, error.is_serious()) == ("holdfast.E001", True)
        assert remedy in error.msg
    without_app = override_settings(CACHES={"default": alias("http://127.0.0.1:1", **options)}, INSTALLED_APPS=[])
    with without_app, pytest.raises(ImproperlyConfigured, match="invalid options"):
        checks.run_checks(tags=["caches"])


def test_aliases_of_one_cache_need_equal_settings() -> None:
    url = "http://127.0.0.1:1"
    with override_settings(CACHES={"default": alias(url), "other": alias(url, settings={"eviction": "none"})}):
        assert [message.id for message in checks.run_checks(tags=["caches"])] == ["holdfast.E002"]
