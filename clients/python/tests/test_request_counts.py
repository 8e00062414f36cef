"""The number of requests must not grow with that of the callers."""

import asyncio
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from stub_node import Reply, Seen, StubNode
from support import LONG_TIMEOUTS, TIMEOUT, eventually

from holdfast_client import AsyncHoldfast, Holdfast, _acquisition, _session
from holdfast_client._runtime import block


def wait_for_lock(stub: StubNode, feed_works: bool) -> set[str]:
    """Returns the tickets that 20 idle waiters read, in 20 reads if the feed works."""

    def respond(seen: Seen) -> object:
        if "since=oldest" in seen.line and feed_works:
            return {"events": [], "last": "1"}
        if "/acquire" in seen.line:
            return {"state": "WAITING", "ticket": seen.body["owner"]}
        return (
            {"state": "WAITING", "ticket": seen.line.split("/")[1].split("?")[0]} if "tickets/" in seen.line else None
        )

    async def main() -> set[str]:
        async with AsyncHoldfast(stub.url, **LONG_TIMEOUTS) as client:
            await (await client.lock("other", wait=0)).release()
            await asyncio.to_thread(eventually, lambda: stub.seen("since=1" if feed_works else "/events"))
            tasks = [asyncio.create_task(client.lock("l")) for _ in range(20)]
            await asyncio.to_thread(eventually, lambda: len(stub.seen("locks/l/acquire")) == 20)
            await asyncio.to_thread(eventually, lambda: len(read_tickets() if feed_works else {*read_tickets()}) >= 20)
            for task in tasks:
                task.cancel()
            return set(read_tickets())

    def read_tickets() -> list[str]:
        return [seen.line for seen in stub.seen("GET tickets/")]

    stub.respond = lambda seen: None if "locks/other" in seen.line else respond(seen)
    return asyncio.run(main())


@pytest.mark.parametrize(("feed_works", "readers"), [(True, 1), (False, 20)])
def test_only_the_oldest_waiter_reads_its_ticket_while_the_feed_works(
    stub: StubNode, monkeypatch: pytest.MonkeyPatch, feed_works: bool, readers: int
) -> None:
    monkeypatch.setattr(_acquisition, "_CLAIM_SECONDS", 0.1)
    monkeypatch.setattr(_session, "_FEED_SECONDS", TIMEOUT)
    assert len(wait_for_lock(stub, feed_works)) == readers


@pytest.mark.parametrize("copies", [False, True])
def test_callers_of_one_key_share_their_reads(client: Holdfast, name: str, requests: list[str], copies: bool) -> None:
    client.cache(name).create(client_copies=True)
    cache = (client.cache(name).with_local_copies() if copies else client.cache(name))._inner
    loads: list[None] = []

    async def load() -> str:
        loads.append(None)
        return "value"

    async def main() -> list[object]:
        return list(await asyncio.gather(*(cache.get_or_load("k", load) for _ in range(500))))

    # On the private loop, all calls begin before the first response arrives, however slow the machine is.
    assert (block(main()), len(loads)) == (["value"] * 500, 1)
    assert len([line for line in requests if f"{name}/entries/" in line]) <= 20


def test_caller_does_not_share_a_read_that_began_before_it(stub: StubNode) -> None:
    respond = threading.Event()

    def respond_late(seen: Seen) -> Reply:
        respond.wait()
        return Reply(b"old" if seen is stub.requests[0] else b"new")

    async def call_late() -> list[object]:
        calls = [asyncio.create_task(cache._inner.get_or_load("k", pytest.fail)) for _ in range(10)]
        await asyncio.sleep(0)
        respond.set()
        return list(await asyncio.gather(*calls))

    stub.respond = respond_late
    with Holdfast(stub.url, **LONG_TIMEOUTS) as client, ThreadPoolExecutor() as pool:
        cache = client.cache("c")
        first = pool.submit(cache.get_or_load, "k", pytest.fail)
        eventually(lambda: stub.requests)
        assert (block(call_late()), first.result(), len(stub.requests)) == ([b"new"] * 10, b"old", 2)


def test_cancelled_caller_leaves_the_read_to_the_others(stub: StubNode) -> None:
    async def main() -> list[object]:
        cache = client.cache("c")._inner
        first, *others = [asyncio.create_task(cache.get_or_load("k", pytest.fail)) for _ in range(10)]
        await asyncio.to_thread(eventually, lambda: stub.requests)
        first.cancel()
        return list(await asyncio.gather(*others))

    stub.respond = lambda seen: stub.hang() if seen is stub.requests[0] else Reply(b"value")
    with Holdfast(stub.url, **LONG_TIMEOUTS) as client:
        assert (block(main()), len(stub.requests)) == ([b"value"] * 9, 2)
