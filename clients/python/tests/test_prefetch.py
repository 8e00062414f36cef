import asyncio
import threading
from queue import SimpleQueue
from typing import Any

import pytest
from support import TIMEOUT, counts, eventually, receive

from holdfast_client import Holdfast, Message, Outgoing, Queue, RetryLaterError


@pytest.mark.parametrize("prefetch", [-1, 1001, 1.5, True, "20", None])
def test_invalid_prefetch_is_refused(client: Holdfast, name: str, prefetch: Any) -> None:
    queue = client.queue(name)
    for start in (queue.worker, queue.consume, client.topic(name).subscribe):
        with pytest.raises(ValueError, match="prefetch must be an integer from 0 to 1000"):
            start(print, prefetch=prefetch)
    with pytest.raises(ValueError, match="prefetch must be"):
        asyncio.run(queue._inner.consume(lambda _: asyncio.sleep(0), prefetch=prefetch))


def test_closing_releases_prefetched_messages_once_before_the_handler_ends(queue: Queue) -> None:
    def handle(_: Message) -> None:
        eventually(lambda: counts(queue) == {"in_flight": 151})
        worker.close(TIMEOUT)
        eventually(lambda: counts(queue) == {"in_flight": 1, "ready": 150})

    worker = queue.worker(handle, prefetch=200)
    queue.send_all(range(151))
    worker.wait_closed()
    assert counts(queue) == {"ready": 150}
    assert [(message.value, message.attempt) for message in receive(queue, 2)] == [(1, 2), (2, 2)]


def test_groups_stay_in_order_after_failures(queue: Queue) -> None:
    handled: dict[str | None, list[int]] = {group: [] for group in "abcde"}

    def handle(message: Message) -> None:
        handled[message.group].append(message.json())
        if message.json() == 1 and message.attempt == 1:
            raise RetryLaterError(0.05)

    queue.update(failures_max=2)
    queue.send_all(Outgoing(number, group=group) for group in handled for number in range(4))
    queue.worker(handle, concurrency=2, prefetch=20)
    eventually(lambda: not counts(queue))
    assert list(handled.values()) == [[0, 1, 1, 2, 3]] * 5


def test_lost_message_reaches_no_handler(queue: Queue, caplog: pytest.LogCaptureFixture) -> None:
    handled: SimpleQueue[str] = SimpleQueue()
    proceed = threading.Event()
    queue.define(visibility=15)
    _, lost = queue.send_all(["running", "lost"])

    def handle(message: Message) -> None:
        handled.put(message.text())
        proceed.wait(TIMEOUT)

    queue.worker(handle, prefetch=1)
    assert handled.get(timeout=TIMEOUT) == "running"
    queue.purge(states=["in-flight"])
    eventually(lambda: f"skipped message {lost}" in caplog.text)
    proceed.set()
    queue.send("next")
    assert handled.get(timeout=TIMEOUT) == "next"


def test_worker_of_a_closed_loop_releases_prefetched_messages(queue: Queue) -> None:
    async def start() -> None:
        await queue._inner.worker(lambda _: asyncio.sleep(600), prefetch=5)

    queue.send_all(range(4))
    asyncio.run(start())
    eventually(lambda: counts(queue) == {"ready": 4})
