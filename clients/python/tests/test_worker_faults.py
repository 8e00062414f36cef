"""Workers whose node responds late or never. The conformance suite tests the rest."""

import threading
import time
from collections.abc import Iterator
from queue import SimpleQueue

import pytest
from stub_node import Reply, Seen, StubNode
from support import TIMEOUT, eventually

from holdfast_client import Holdfast, Message, Queue


@pytest.fixture
def jobs(stub: StubNode) -> Iterator[Queue]:
    with Holdfast(stub.url, request_timeout=TIMEOUT) as client:
        yield client.queue("q")


def test_receive_keeps_its_key_beyond_the_request_timeout(stub: StubNode, caplog: pytest.LogCaptureFixture) -> None:
    stub.respond = lambda request: Reply(b"{}", status=504) if request.body["wait"] != "0s" else None
    with Holdfast(stub.url, request_timeout=3) as client:
        client.queue("q").worker(id)
        eventually(lambda: "cannot receive" in caplog.text)
        failed = len(stub.requests)
        eventually(lambda: len(stub.requests) > failed)
        stub.respond = lambda _: None
        polls = [each for each in stub.requests[: failed + 1] if each.body["wait"] != "0s"]
    assert len({each.headers["Idempotency-Key"] for each in polls}) == 1
    assert "retry" in polls[-1].headers["Prefer"]


def test_handlers_without_prefetch_share_requests_while_the_node_is_slow(stub: StubNode, jobs: Queue) -> None:
    resume, handled = threading.Event(), SimpleQueue[None]()
    stub.respond = lambda request: request.line.endswith("settle") and resume.wait(TIMEOUT) and None

    def handle(message: Message) -> None:
        time.sleep(0.02 * int(message.id))
        handled.put(None)

    stub.enqueue(30)
    jobs.worker(handle, concurrency=30)
    for _ in range(30):
        handled.get(timeout=TIMEOUT)
    requests = len(stub.seen("settle"))
    resume.set()
    eventually(lambda: len(stub.acks) == 30)
    assert requests <= 4


@pytest.mark.parametrize("failure", ["request", "items"])
def test_failed_acknowledgements_are_repeated_as_a_batch(stub: StubNode, jobs: Queue, failure: str) -> None:
    def fail_first(request: Seen) -> object:
        if stub.seen("acks") != [request]:
            return None
        if failure == "request":
            return Reply(b'{"code": "queue-paused"}', status=409)
        return {"outcomes": [{"outcome": "unavailable"} for _ in request.body["acks"]]}

    stub.respond = fail_first
    stub.enqueue(20)
    jobs.worker(id, prefetch=20)
    eventually(lambda: len(stub.acks) == 20 or stub.seen("DELETE"))
    assert not stub.seen("DELETE")


@pytest.mark.parametrize("prefetch", [0, 5])
def test_only_a_prefetching_worker_reports_redeliveries(stub: StubNode, jobs: Queue, prefetch: int) -> None:
    seen: SimpleQueue[list[str]] = SimpleQueue()
    stub.enqueue(1, receipt="first")
    stub.enqueue(2, attempt=2)
    jobs.worker(lambda _: seen.put([each.line for each in stub.seen("receipts")]), prefetch=prefetch)
    steps = ["PATCH queues/q/receipts/r0", "DELETE queues/q/receipts/r0", "PATCH queues/q/receipts/r1"]
    assert [seen.get(timeout=TIMEOUT) for _ in range(3)] == ([[], steps[:1], steps] if prefetch else [[]] * 3)
    assert all(each.headers["Prefer"] == "start" for each in stub.seen("PATCH"))
    assert {"prefetch" in each.headers["Prefer"] for each in stub.seen("'max'")} == {bool(prefetch)}


def test_message_whose_start_is_rejected_reaches_no_handler(stub: StubNode, jobs: Queue) -> None:
    handled: SimpleQueue[Message] = SimpleQueue()
    stale = Reply(b'{"code": "stale-receipt"}', status=410)
    stub.respond = lambda request: stale if request.line == "PATCH queues/q/receipts/r0" else None
    stub.enqueue(2, attempt=2)
    jobs.worker(handled.put, prefetch=1)
    assert handled.get(timeout=TIMEOUT).id == "1"


def test_prefetching_resumes_only_after_a_quick_job(stub: StubNode, jobs: Queue) -> None:
    def handle(message: Message) -> None:
        if message.id == "0":
            eventually(lambda: stub.seen("releases"))

    def sizes() -> list[int]:
        return [each.body.get("receive", each.body)["max"] for each in stub.seen("'max'")]

    stub.enqueue(4, visibilityMillis=4000)
    jobs.worker(handle, prefetch=3)
    eventually(lambda: len(sizes()) > 3)
    assert set(sizes()[1:]) == {1}
    stub.enqueue(1, id="quick")
    eventually(lambda: 4 in sizes()[1:])


def test_extension_passes_a_balancer_that_keeps_choosing_a_frozen_node(stub: StubNode, jobs: Queue) -> None:
    cancelled: SimpleQueue[bool] = SimpleQueue()

    def handle(message: Message) -> None:
        eventually(lambda: len(stub.seen("extends")) > 3 or message.cancelled.is_set())
        cancelled.put(message.cancelled.is_set())

    stub.respond = lambda request: stub.hang() if request in stub.seen("extends")[:3] else None
    stub.enqueue(1, visibilityMillis=15_000)
    jobs.worker(handle)
    assert not cancelled.get(timeout=TIMEOUT)


def test_receive_beyond_the_limit_of_messages_in_flight_counts_as_empty(stub: StubNode, jobs: Queue) -> None:
    def refuse(_: Seen) -> Reply:
        time.sleep(0.05)
        return Reply(b'{"code": "too-many-in-flight"}', [("Retry-After", "1")], 429)

    stub.respond = refuse
    jobs.worker(id)
    eventually(lambda: len(stub.requests) > 2)
    assert len({each.headers["Idempotency-Key"] for each in stub.requests[:3]}) == 3


def test_reason_of_a_failure_escapes_only_surrogates(stub: StubNode, jobs: Queue) -> None:
    class VerbatimError(Exception):
        def __repr__(self) -> str:
            return "Größe \ud800"

    def handle(_: Message) -> None:
        raise VerbatimError

    stub.enqueue(1)
    jobs.worker(handle)
    eventually(lambda: stub.seen("/fail"))
    assert stub.seen("/fail")[0].body["reason"] == "Größe \\ud800"


def test_shards_are_extended_separately(stub: StubNode, jobs: Queue) -> None:
    def batches() -> list[set[str]]:
        return [{item["receipt"] for item in each.body["extends"]} for each in stub.seen("extends")]

    def await_extension(*_: Message) -> None:
        eventually(lambda: any("0-a" in batch for batch in batches()))

    for name in "0-a", "1-a", "0-b":
        stub.enqueue(1, id=name, receipt=name, visibilityMillis=9000)
    jobs.worker(await_extension, concurrency=3)
    await_extension()
    assert {"0-a", "0-b"} in batches()
