"""Managing queues, groups and schedules."""

import json
import os
from datetime import timedelta
from typing import Any
from urllib.request import ProxyHandler, build_opener
from zoneinfo import ZoneInfo

import pytest
from stub_node import StubNode
from support import TIMEOUT, counts, eventually, receive

from holdfast_client import Holdfast, HoldfastError, Outgoing, Queue, TopicSummary


def read(url: str, path: str) -> Any:
    with build_opener(ProxyHandler({})).open(f"{url}/api/v1/{path}", timeout=TIMEOUT) as response:
        return json.load(response)


def test_update_changes_only_the_given_settings(client: Holdfast, queue: Queue, url: str, name: str) -> None:
    queue.update(rate={"count": 60, "per": 3600, "burst": 9}, group_messages_max=5)
    queue.update(rate={"count": 30, "burst": None}, visibility=None)
    settings = read(url, f"queues/{name}")
    assert settings["rate"] == {"count": 30, "perMillis": 3_600_000, "burst": 1}
    assert (settings["visibilityMillis"], settings["groupMessagesMax"]) == (30_000, 5)
    client.cache(name).create(ttl=60)
    client.cache(name).update(jitter=5)
    settings = read(url, f"caches/{name}")
    assert (settings["ttlMillis"], settings["jitterPercent"]) == (60_000, 5)


def test_single_messages_are_redriven_and_advanced(queue: Queue) -> None:
    first, _, delayed = queue.send_all([1, 2, Outgoing(3, delay=3600)])
    with queue.worker(lambda _: 1 / 0):
        eventually(lambda: counts(queue) == {"dead": 2, "delayed": 1})
        assert [each.name.partition("@")[0] for each in queue.consumers()] == [str(os.getpid())]
    with pytest.raises(HoldfastError, match="ids"):
        queue.redrive(ids=[])
    assert queue.redrive(ids=[first, delayed]) == 1
    queue.deliver_now(delayed)
    assert counts(queue) == {"ready": 2, "dead": 1}


def test_pause_leaves_the_directions_to_the_server_unless_one_is_named(stub: StubNode) -> None:
    with Holdfast(stub.url) as client:
        client.queue("q").pause_group("a")
        client.queue("q").pause_group("a", send=False)
    bodies = [request.body for request in stub.seen("/pause")]
    assert bodies == [{"group": "a"}, {"group": "a", "send": False, "receive": True}]


def test_one_group_is_paused_and_purged(queue: Queue) -> None:
    queue.pause_group("a", send=False, duration=3600)
    queue.send_all([Outgoing(group, group=group) for group in "abc"])
    missing: Any = None
    for operation in (queue.purge_group, queue.pause_group, queue.resume_group):
        with pytest.raises(TypeError, match="group"):
            operation(missing)
    assert queue.purge_group("b") == 1
    assert receive(queue, 1)[0].value == "c"
    eventually(lambda: queue.stats().oldest_blocked)
    queue.resume_group("a")
    assert receive(queue, 1)[0].value == "a"


def test_mistaken_pattern_is_reported(client: Holdfast, name: str, caplog: pytest.LogCaptureFixture) -> None:
    with pytest.raises(HoldfastError, match="for one word"):
        client.queue(name).create(topic=name, match=["orders.>"])
    client.queue(name).create(topic=name)
    client.queue(name).update(match=[])
    assert "gets no publications" in caplog.text
    assert client.topics(prefix=name) == [TopicSummary(name, 1, 0)]
    with pytest.raises(HoldfastError) as raised:
        client.topic(name).publish(1, subject="orders.eu", mandatory=True)
    assert raised.value.code == "subject-unmatched"


@pytest.mark.usefixtures("queue")
def test_queues_are_searched_and_sorted(client: Holdfast, name: str) -> None:
    client.queue(f"z{name}").create()
    client.queue(f"z{name}").send(1)
    assert [each.name for each in client.queues(search=name)] == [name, f"z{name}"]
    assert [each.name for each in client.queues(search=name, limit=100)] == [name, f"z{name}"]
    eventually(lambda: [each.ready for each in client.queues(search=name, sort="-ready", limit=1)] == [1])


def test_schedule_sends_and_keeps_its_pause(queue: Queue) -> None:
    queue.schedule("s", {"a": 1}, every=1, catch_up=60, overlap="allow", group="g")
    [message] = receive(queue, 1)
    assert (message.value, message.group, message.attributes["schedule"]) == ({"a": 1}, "g", "s")
    queue.pause_schedule("s")
    assert queue.schedule("s", 2, cron="@yearly", zone=ZoneInfo("Asia/Tokyo"), overlap="allow").paused
    assert queue.run_schedule("s") == queue.schedules()[0].last_message_id
    queue.resume_schedule("s")
    assert queue.schedules()[0].next[0].utcoffset() == timedelta(hours=9)
    assert (queue.unschedule("s"), queue.unschedule("s")) == (True, False)
