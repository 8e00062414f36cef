"""Queue operations, and the values of messages and cache entries."""

import asyncio
import copy
import pickle
import threading
from datetime import date
from typing import Any
from uuid import uuid4

import pytest
from support import LONG_TIMEOUTS, TIMEOUT, counts, eventually, receive

from holdfast_client import AsyncHoldfast, Content, Holdfast, HoldfastError, Message, Outgoing, Queue


def test_messages_can_be_cancelled_and_purged(queue: Queue) -> None:
    first, *_ = queue.send_all([1, 2, 3, Outgoing(4, delay=3600)])
    assert (queue.cancel(first), queue.cancel(first)) == (True, False)
    assert counts(queue) == {"ready": 2, "delayed": 1}
    assert (queue.purge(older_than=3600), queue.purge(states=["delayed"]), queue.purge()) == (0, 1, 2)
    assert (queue.delete(), queue.delete()) == (True, False)


def test_redrive_returns_the_selected_dead_letters(queue: Queue) -> None:
    queue.send_all([Outgoing(1, group="a"), Outgoing(2, group="b")])
    with queue.worker(lambda _: 1 / 0):
        eventually(lambda: counts(queue) == {"dead": 2})
    assert (queue.redrive(group="a"), queue.redrive(reason="ZeroDivision", per_second=10), queue.redrive()) == (1, 1, 0)
    assert counts(queue) == {"ready": 2}


@pytest.mark.parametrize("length", [1, 500])
def test_options_arrive_alike_from_all_sends(client: Holdfast, name: str, length: int) -> None:
    queue, group, texts = client.queue(name), uuid4(), dict.fromkeys("abc", "ü" * length)
    queue.create(topic=name, match=["paid"])
    options: dict[str, Any] = {"group": group, "attributes": {**texts, "N": 1, "flag": True, "subject": "paid"}}
    queue.send(1, **options)
    queue.send_all([Outgoing(1, **options)])
    assert client.topic(name).publish(1, subject="paid", **options) == 1
    assert client.topic(f"{name}-unused").publish(1, optional=True, **options) == 0
    expected = (1, str(group), {**texts, "n": "1", "flag": "true", "subject": "paid"})
    assert [(each.value, each.group, each.attributes) for each in receive(queue, 3)] == [expected] * 3


@pytest.mark.parametrize("mebibytes", [1, 8])
def test_oversized_body_is_rejected(queue: Queue, mebibytes: int) -> None:
    with pytest.raises(HoldfastError) as raised:
        queue.send(bytes(mebibytes << 20))
    assert raised.value.code == "body-too-large"


def test_only_a_lock_is_a_guard(client: Holdfast, queue: Queue, name: str) -> None:
    client.semaphore(name).create(1)
    for grant in (client.semaphore(name).acquire(), client.election(name).campaign()):
        with grant, pytest.raises(TypeError, match="hold of a lock"):
            queue.send(1, guard=grant)


class DateSerializer:
    def encode(self, value: date) -> Content:
        assert threading.current_thread() is threading.main_thread()
        return Content(value.isoformat().encode(), "application/x-date")

    def decode(self, content: Content) -> date:
        assert threading.current_thread() is threading.main_thread()
        return date.fromisoformat(content.text())


def test_serializer_converts_all_values_on_the_thread_of_the_caller(url: str, name: str) -> None:
    day, options = date(2030, 1, 31), LONG_TIMEOUTS.copy()
    options["serializer"] = DateSerializer()
    with Holdfast(url, **options) as client:
        queue, cache = client.queue(name), client.cache(name)
        queue.create(topic=name)
        queue.send(day)
        client.topic(name).publish(day)
        queue.send_all([day, Outgoing(day), "text", b"bytes"])
        assert [pickle.loads(pickle.dumps(each)).value for each in receive(queue, 6)] == [day] * 4 + ["text", b"bytes"]
        cache.create()
        cache.set("stored", day)
        assert cache.get_or_load("stored", lambda: None) == cache.get_or_load("loaded", lambda: day) == day
        assert [entry.value for entry in next(cache.watch()).values()] == [day, day]


class PickleSerializer:
    def encode(self, value: object) -> Content:
        return Content(pickle.dumps(value), "application/x-pickle")

    def decode(self, content: Content) -> object:
        return pickle.loads(content.data)


@pytest.mark.usefixtures("queue")
@pytest.mark.parametrize("serializer", [None, PickleSerializer()])
def test_outgoing_keeps_the_body_that_it_was_given(url: str, name: str, serializer: PickleSerializer | None) -> None:
    body = {"pages": [1]}
    first = Outgoing(body)
    body["pages"].append(2)
    with Holdfast(url, request_timeout=TIMEOUT, serializer=serializer) as client:
        client.queue(name).send_all([first, Outgoing(memoryview(b"view"))])
        assert [each.value for each in receive(client.queue(name), 2)] == [{"pages": [1]}, b"view"]


def test_senders_of_a_full_queue_do_not_hold_up_other_calls(queue: Queue, url: str, name: str) -> None:
    async def main() -> None:
        async with AsyncHoldfast(url, request_timeout=TIMEOUT, requests_max=1) as client:
            await asyncio.gather(client.queue(name).send(2), client.queue(name).cancel(first))

    queue.define(messages_max=1)
    first = queue.send(1)
    asyncio.run(main())
    assert counts(queue) == {"ready": 1}


def test_copies_of_a_message_keep_its_cancellation() -> None:
    message = Message(b"1", "application/json", "0-1", 1, 1, None, {})
    shallow = copy.copy(message)
    message.cancelled.set()
    for each in (shallow, pickle.loads(pickle.dumps(message))):
        assert (each, each.cancelled.is_set()) == (message, True)


@pytest.mark.parametrize("revalidation", [0, 600])
def test_failed_load_returns_the_retained_value(client: Holdfast, name: str, revalidation: int) -> None:
    cache = client.cache(name)
    cache.create(ttl=1, stale_while_revalidate=revalidation, stale_if_error=600)
    cache.set("key", "old")
    eventually(lambda: not (entry := cache.get("key")) or entry.stale)
    assert cache.get_or_load("key", lambda: 1 / 0) == "old"
    cache.delete("key")
    with pytest.raises(ZeroDivisionError):
        cache.get_or_load("key", lambda: 1 / 0)
