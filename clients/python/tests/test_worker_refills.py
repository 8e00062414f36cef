"""The requests of a prefetching worker to a node whose commits end only when the test says so."""

import threading
import time
from collections.abc import Iterator

import pytest
from stub_node import Seen, StubNode
from support import TIMEOUT, eventually

from holdfast_client import Holdfast, Queue


class Commits:
    """Holds each request after the first until the next `commit`, so that all have a latency of one step."""

    def __init__(self, stub: StubNode) -> None:
        self._stub = stub
        self._lock = threading.Lock()
        self._pending: list[tuple[Seen, threading.Event]] = []
        self._held = True
        stub.respond = self._hold

    def _hold(self, request: Seen) -> None:
        committed = threading.Event()
        with self._lock:
            if not self._held or request is self._stub.requests[0]:
                return
            self._pending.append((request, committed))
        committed.wait()

    def in_flight(self) -> list[tuple[int, int]]:
        """Returns how many messages each request acknowledges and receives."""
        bodies = [request.body for request, _ in self._pending]
        return sorted((len(body.get("acks", [])), body.get("receive", body).get("max", 0)) for body in bodies)

    def commit(self) -> None:
        with self._lock:
            pending, self._pending = self._pending, []
        for _, committed in pending:
            committed.set()

    def stop_holding(self) -> None:
        self._held = False
        self.commit()


@pytest.fixture
def jobs(stub: StubNode) -> Iterator[Queue]:
    with Holdfast(stub.url, request_timeout=10 * TIMEOUT) as client:
        yield client.queue("q")


@pytest.fixture
def commits(stub: StubNode, jobs: Queue) -> Iterator[Commits]:
    commits = Commits(stub)
    yield commits
    commits.stop_holding()


@pytest.fixture
def permits(jobs: Queue) -> Iterator[threading.Semaphore]:
    """Each permit lets one handler end."""
    permits = threading.Semaphore(0)
    yield permits
    permits.release(10_000)


def test_backlog_fills_a_prefetch_of_1000_in_four_round_trips(
    stub: StubNode, jobs: Queue, commits: Commits, permits: threading.Semaphore
) -> None:
    stub.enqueue(1100)
    jobs.worker(lambda _: permits.acquire(), prefetch=999)
    for _ in range(3):
        eventually(lambda: commits.in_flight() == [(0, 100)] * 3)
        commits.commit()
    time.sleep(0.2)
    assert (len(stub.requests), commits.in_flight()) == (10, [])


def test_short_queue_is_polled_with_one_request(
    stub: StubNode, jobs: Queue, commits: Commits, permits: threading.Semaphore
) -> None:
    stub.enqueue(99)
    jobs.worker(lambda _: permits.acquire(), prefetch=999)
    eventually(commits.in_flight)
    time.sleep(0.2)
    assert commits.in_flight() == [(0, 100)]


@pytest.mark.parametrize(("prefetch", "expected"), [(9, [(0, 1), (1, 0)]), (0, [(1, 0)])])
def test_only_a_prefetching_worker_receives_from_all_shards_while_its_acknowledgement_commits(
    stub: StubNode,
    jobs: Queue,
    commits: Commits,
    permits: threading.Semaphore,
    prefetch: int,
    expected: list[tuple[int, int]],
) -> None:
    stub.enqueue(20)
    jobs.worker(lambda _: permits.acquire(), prefetch=prefetch)
    time.sleep(1.1)  # after a second, the next receive must not be part of a settlement
    permits.release()
    eventually(lambda: len(commits.in_flight()) >= len(expected))
    time.sleep(0.2)
    assert commits.in_flight() == expected


def test_slow_node_gets_four_requests_and_then_one_larger_batch(
    stub: StubNode, jobs: Queue, commits: Commits, permits: threading.Semaphore
) -> None:
    started = threading.Semaphore(0)

    def handle(_: object) -> None:
        started.release()
        permits.acquire()

    stub.enqueue(1100)
    jobs.worker(handle, prefetch=999)
    assert started.acquire(timeout=TIMEOUT)
    for _ in range(30):
        permits.release()
        assert started.acquire(timeout=TIMEOUT)
        time.sleep(0.02)
    eventually(lambda: len(commits.in_flight()) >= 4)
    assert len(commits.in_flight()) == 4
    commits.stop_holding()
    eventually(lambda: len(stub.acks) == 30)
    assert len(stub.seen("acks")) <= 2
