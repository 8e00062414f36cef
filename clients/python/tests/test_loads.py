"""What the load table of the conformance suite does not cover."""

import asyncio
import json

import pytest
from stub_node import Reply, Seen, StubNode
from support import eventually

from holdfast_client import AsyncHoldfast, Holdfast, HoldfastError, OutcomeUnknownError, UnavailableError, _cache


def problem(status: int, code: str, *headers: tuple[str, str]) -> Reply:
    return Reply(json.dumps({"code": code}).encode(), list(headers), status)


LEASE = problem(404, "entry-unknown", ("Fill-Lease", "1.1.1; ttl=10"))


def test_outage_fails_loads_unless_cache_timeout_is_set(stub: StubNode) -> None:
    stub.respond = lambda seen: problem(503, "no-leader") if "caches/down" in seen.line else None
    with Holdfast(stub.url, request_timeout=1) as client, pytest.raises(UnavailableError):
        client.cache("down").get_or_load("k", lambda: 1)
    with Holdfast(stub.url, cache_timeout=3) as client:
        cache = client.cache("down")
        assert cache.get_or_load("k", lambda: (1, 2)) == [1, 2]
        with pytest.raises(UnavailableError, match="not sent"):
            cache.set("k", 1)
        assert client.cache("other").delete("k")
        stub.respond = lambda _: None
        eventually(lambda: cache.get_or_load("k", lambda: None))


def test_unreachable_backing_store_does_not_stop_other_calls(stub: StubNode) -> None:
    stub.respond = lambda seen: problem(503, "store-unreachable") if seen.line.startswith("GET") else None
    with Holdfast(stub.url, cache_timeout=3) as client:
        assert client.cache("c").get_or_load("k", lambda: 1) == 1
        assert client.cache("c").delete("k")


@pytest.mark.parametrize("timeout", [0, 16])
def test_cache_timeout_must_be_within_the_request_timeout(stub: StubNode, timeout: int) -> None:
    with pytest.raises(ValueError, match="at most request_timeout"):
        Holdfast(stub.url, cache_timeout=timeout)


def test_task_that_outlives_its_loader_uses_the_cache(stub: StubNode) -> None:
    def miss_once(seen: Seen) -> Reply | None:
        return LEASE if seen is stub.requests[0] else None

    async def main() -> None:
        ended, tasks = asyncio.Event(), []

        async def later() -> object:
            await ended.wait()
            return await cache.get_or_load("k", lambda: asyncio.sleep(0, "uncached"))

        async def load() -> int:
            tasks.append(asyncio.create_task(later()))
            return 1

        async with AsyncHoldfast(stub.url) as client:
            cache = client.cache("c")
            await cache.get_or_load("k", load)
            ended.set()
            assert await tasks[0] != "uncached"

    stub.respond = miss_once
    asyncio.run(main())


@pytest.mark.parametrize("related", [{"a": "b", "b": "a"}, {"a": "a"}])
def test_loaders_that_prefetch_each_other_run_twice(stub: StubNode, related: dict[str, str]) -> None:
    tasks: list[asyncio.Task[object]] = []

    async def get(client: AsyncHoldfast, key: str) -> object:
        async def load() -> str:
            if len(tasks) < 10:
                tasks.append(asyncio.create_task(get(client, related[key])))
                await asyncio.wait(tasks[-1:])  # the load is still running when the prefetch begins
            return key

        return await client.cache("c").get_or_load(key, load)

    async def main() -> None:
        async with AsyncHoldfast(stub.url) as client:
            await get(client, "a")

    stub.respond = lambda _: LEASE if len(stub.requests) <= len(related) else None
    asyncio.run(main())
    assert len(tasks) == 2


@pytest.mark.parametrize("keys", ["aa", "aaa", "aba"])
def test_nested_read_does_not_wait_for_its_own_lease(stub: StubNode, keys: str) -> None:
    def get(rest: str) -> object:
        return client.cache("c").get_or_load(rest[0], lambda: get(rest[1:])) if rest else "innermost"

    def lease_each_key_once(seen: Seen) -> Reply | None:
        if not seen.line.startswith("GET"):
            return None
        return LEASE if [each.line for each in stub.requests].count(seen.line) == 1 else problem(404, "entry-unknown")

    stub.respond = lease_each_key_once
    with Holdfast(stub.url) as client:
        assert get(keys) == "innermost"


def test_failed_refresh_returns_the_stale_value_during_an_outage(stub: StubNode) -> None:
    stale = Reply(b"old", [("Cache-Status", "n1; hit; detail=stale"), ("Fill-Lease", "1.1.1; ttl=10")])
    stub.respond = lambda seen: problem(503, "no-leader") if "Cache-Control" in seen.headers else stale
    with Holdfast(stub.url) as client:
        assert client.cache("c").get_or_load("k", lambda: 1 / 0) == b"old"


def test_long_wait_is_logged_once(
    stub: StubNode, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_cache, "_LONG_WAIT_SECONDS", 0)
    stub.respond = lambda _: problem(404, "entry-unknown") if len(stub.requests) < 3 else None
    with Holdfast(stub.url) as client:
        client.cache("c").get_or_load("k", lambda: 1)
    assert caplog.text.count("still waiting") == 1


def test_failed_deletions_are_completed_in_batches_up_to_a_limit(stub: StubNode) -> None:
    keys, refused, deleted = [f"k{number}" for number in range(10_000)], {"k0"}, set()

    def delete(key: str) -> object:
        deleted.add(key)
        return {"key": key, "status": 429 if key in refused else 204}

    def respond(seen: Seen) -> object:
        return {"items": [delete(item["key"]) for item in seen.body["items"]]} if "batch" in seen.line else None

    stub.respond = lambda _: problem(429, "store-behind")
    with Holdfast(stub.url) as client:
        cache = client.cache("c")
        with pytest.raises(OutcomeUnknownError):
            cache.delete_many(keys)
        with pytest.raises(HoldfastError, match=r"^store-behind$"):
            cache.delete("beyond")
        stub.respond = respond
        eventually(lambda: deleted == set(keys))
        assert cache.get("k9999")
        with pytest.raises(UnavailableError, match="is pending"):
            cache.get_many(["k0"])
