"""Local copies, against a real node unless a test must control the order of responses."""

import asyncio
import base64
import json
import signal
import subprocess
import threading
from collections.abc import Callable
from queue import SimpleQueue

import pytest
from stub_node import Reply, Seen, StubNode
from support import LONG_TIMEOUTS, TIMEOUT, Launcher, eventually

from holdfast_client import AsyncHoldfast, Cache, ClosedError, Holdfast, _copy_lease
from holdfast_client._copy_admission import CopyAdmission
from holdfast_client._copy_table import Copy, CopyTable, Moment
from holdfast_client._entries import Entry


@pytest.fixture
def cache(client: Holdfast, name: str) -> Cache:
    cache = client.cache(name)
    cache.create(client_copies=True)
    cache.set("k", ["old"])
    return cache


def has_copy(view: Cache, key: str = "k") -> bool:
    assert view._inner._copies
    return bool(view._inner._copies.get(key))


def await_copy(view: Cache, key: str = "k") -> None:
    eventually(lambda: (view.get(key), has_copy(view, key))[1])


def value(view: Cache, key: str = "k") -> object:
    entry = view.get(key)
    return entry and entry.value


def read_line(process: subprocess.Popen[str]) -> str:
    assert process.stdout
    return str(process.stdout.readline()).strip()


def request_value(process: subprocess.Popen[str]) -> None:
    print(file=process.stdin, flush=True)


def test_hits_need_no_request_and_share_no_value(cache: Cache, name: str, requests: list[str]) -> None:
    view = cache.with_local_copies()

    async def read_asynchronously() -> list[object]:
        entry, many = await view._inner.get("k"), await view._inner.get_many(["k", "missing"])
        return [entry and entry.value, many["k"].value, await view._inner.get_or_load("k", pytest.fail)]

    def reads_locally() -> bool:
        await_copy(view)
        await_copy(view, "missing")
        requests.clear()
        view.get_or_load("k", pytest.fail).append("changed by a caller")
        values = [value(view), view.get_many(["k", "missing"])["k"].value, *asyncio.run(read_asynchronously())]
        assert (values, view.get("missing")) == ([["old"]] * 5, None)
        return not any(f"{name}/entries" in line for line in requests)

    eventually(reads_locally)
    with pytest.raises(ValueError, match="ttl must be positive"):
        view.get_or_load("k", pytest.fail, ttl=0)


def test_batch_adds_copies_and_reads_what_exceeds_one_request(cache: Cache) -> None:
    keys = [f"k{number}" for number in range(1002)]
    cache.set_many({keys[0]: "first", keys[-1]: "last"})
    view = cache.with_local_copies()

    def adds_copies() -> bool:
        assert {key: entry.value for key, entry in view.get_many(keys).items()} == {"k0": "first", "k1001": "last"}
        return has_copy(view, keys[0]) and has_copy(view, keys[-1])

    eventually(adds_copies)


def test_every_change_replaces_the_copy(client: Holdfast, name: str) -> None:
    cache, key = client.cache(f"{name}-e\u0301"), "e\u0301" * 300
    cache.create(client_copies=True)
    view = cache.with_local_copies()
    changes: list[tuple[Callable[[], object], object]] = [
        (lambda: cache.set(key, "set", tags=["t"]), "set"),
        (lambda: cache.purge("t"), None),
        (lambda: view.get_or_load(key, lambda: "loaded"), "loaded"),
        (cache.clear, None),
    ]
    for change, expected in changes:
        await_copy(view, key)
        change()
        assert value(view, key) == expected


def test_copy_ends_with_its_entry(cache: Cache) -> None:
    view = cache.with_local_copies()
    await_copy(view)
    cache.set("brief", 1, ttl=1)
    view.get("brief")
    eventually(lambda: cache.get("brief") is None)
    assert view.get("brief") is None


def test_cache_that_allows_no_copies_is_read_from_the_cluster(cache: Cache, caplog: pytest.LogCaptureFixture) -> None:
    cache.update(client_copies=False)
    view = cache.with_local_copies()
    eventually(lambda: value(view) == ["old"] and "read without local copies" in caplog.text)
    assert (value(view), has_copy(view)) == (["old"], False)


def test_closed_client_returns_no_copy(cache: Cache, client: Holdfast, requests: list[str]) -> None:
    await_copy(view := cache.with_local_copies())
    client.close()
    assert any(line.startswith("DELETE cache-clients/") for line in requests)
    with pytest.raises(ClosedError):
        view.get("k")


def test_idle_lease_is_closed(cache: Cache, requests: list[str], monkeypatch: pytest.MonkeyPatch) -> None:
    await_copy(view := cache.with_local_copies())
    with monkeypatch.context() as patch:
        patch.setattr(_copy_lease, "_IDLE_SECONDS", 0)
        eventually(lambda: any(line.startswith("DELETE cache-clients/") for line in requests))
    await_copy(view)


def test_blocked_event_loop_reads_nothing_stale(cache: Cache, url: str, name: str) -> None:
    async def main() -> object:
        async with AsyncHoldfast(url, **LONG_TIMEOUTS) as client:
            view = client.cache(name).with_local_copies()
            await_copy(Cache(view))
            cache.set("k", "new")  # blocks this loop
            entry = await view.get("k")
            return entry and entry.value

    assert asyncio.run(main()) == "new"


def test_stopped_processes_read_nothing_stale(cache: Cache, launch: Launcher) -> None:
    """They delay one write together, because a node refuses all leases after three separate delays."""
    frozen, *_ = holders = [launch("copy_holder.py", mode) for mode in ("plain", "blocked", "suspended", "gevent")]
    assert [read_line(each) for each in holders] == ["holding"] * 4
    frozen.send_signal(signal.SIGSTOP)
    cache.set("k", "new")
    for each in holders:
        request_value(each)
    frozen.send_signal(signal.SIGCONT)
    assert [each.communicate(timeout=TIMEOUT)[0] for each in holders] == ["new\n"] * 4
    assert [each.returncode for each in holders] == [0] * 4


def test_forked_child_has_its_own_copies(cache: Cache, launch: Launcher) -> None:
    process = launch("copy_holder.py", "fork")
    assert read_line(process) == "holding"
    cache.set("k", "new")
    assert process.communicate("\n", TIMEOUT)[0] == "new\nparent new\n"
    assert process.returncode == 0


class LeasingNode:
    """Grants leases and copies that never expire, and answers a poll only when a test tells it to."""

    def __init__(self, stub: StubNode) -> None:
        self.polls: SimpleQueue[object] = SimpleQueue()
        self.reads_allowed = threading.Event()
        self.reads_allowed.set()
        stub.respond = self._respond

    def invalidate(self, sequence: int) -> None:
        self.polls.put({"leaseMillis": 10**9, "invalidations": [{"sequence": sequence, "cache": "c", "key": "k"}]})

    def _respond(self, seen: Seen) -> object:
        if seen.line.endswith("/leases"):
            return {"lease": f"lease-{id(seen)}", "leaseMillis": 10**9}
        if seen.line.endswith("/poll"):
            return self.polls.get()
        if seen.line.endswith("/batch-get"):
            self.reads_allowed.wait()
            item = {"key": "k", "status": 200, "version": "1", "value": base64.b64encode(b"v").decode()}
            return {"items": [item | {"copyMillis": 10**9}]}
        return None


@pytest.fixture
def node(stub: StubNode, monkeypatch: pytest.MonkeyPatch) -> LeasingNode:
    monkeypatch.setattr(_copy_lease, "_POLL_SECONDS", TIMEOUT)
    return LeasingNode(stub)


def test_read_that_an_invalidation_overtakes_is_not_kept(stub: StubNode, node: LeasingNode) -> None:
    with Holdfast(stub.url, **LONG_TIMEOUTS) as client:
        view = client.cache("c").with_local_copies()
        eventually(lambda: has_copy(view) or stub.seen("/poll"))
        node.reads_allowed.clear()
        (reader := threading.Thread(target=view.get, args=["k"])).start()
        eventually(lambda: stub.seen("batch-get"))
        node.invalidate(7)
        eventually(lambda: stub.seen("'confirmed': 7"))
        node.reads_allowed.set()
        reader.join()
        assert not has_copy(view)
        assert (value(view), has_copy(view)) == (b"v", True)


def test_refused_poll_drops_the_copies_and_closes_the_lease(
    stub: StubNode, node: LeasingNode, caplog: pytest.LogCaptureFixture
) -> None:
    with Holdfast(stub.url, **LONG_TIMEOUTS) as client:
        await_copy(view := client.cache("c").with_local_copies())
        node.polls.put(Reply(json.dumps({"code": "cache-lease-refused"}).encode(), [("Retry-After", "600")], 429))
        eventually(lambda: "no lease was granted" in caplog.text)
        assert view.get("k")
        assert (has_copy(view), len(stub.seen("DELETE")), len(stub.seen("/leases {}"))) == (False, 1, 1)


@pytest.mark.usefixtures("node")
@pytest.mark.parametrize(("mode", "processes"), [("plain", 1), ("gevent", 1), ("fork", 2)])
def test_each_process_closes_its_own_lease_at_exit(stub: StubNode, launch: Launcher, mode: str, processes: int) -> None:
    process = launch("copy_holder.py", mode, HOLDFAST_URL=stub.url)
    process.communicate(timeout=TIMEOUT)
    clients = {seen.line.split("/")[1] for seen in stub.seen("DELETE cache-clients/")}
    assert (process.returncode, len(clients)) == (0, processes)


def test_full_table_evicts_the_copies_that_are_not_read() -> None:
    until = Moment.now().plus(10**9)
    table = CopyTable("lease", "n1", until, bytes_max=35_000)

    def keep(key: str, size: int) -> None:
        with table.reading(("c", key)) as marker:
            table.keep(("c", key), marker, Copy(Entry(bytes(size), "", 1), False, until, CopyAdmission()))

    for key in "abcdef":
        keep(key, 10_000)
        table.get(("c", "a"))
    keep("g", 35_000)
    assert [key for key in "abcdefg" if table.get(("c", key))] == ["a", "e", "f"]


def test_entry_that_changes_between_reads_gets_no_copy_until_it_is_stable() -> None:
    admission = CopyAdmission()
    for _ in range(8):
        assert admission.admits("counter")
        admission.record_invalidation("counter")
    assert (admission.admits("counter"), admission.admits("other")) == (False, True)
    for _ in range(2):
        admission.record_read("counter", 9)
    assert admission.admits("counter")


def test_cache_whose_copies_have_no_hits_gets_only_those_that_would() -> None:
    admission = CopyAdmission()
    for number in range(32):
        admission.record_invalidation(f"k{number}")
    assert not admission.admits("stable")
    for _ in range(5):
        admission.record_read("stable", 1)
    assert admission.admits("stable")
