"""An empty, blank or missing filter must not select everything."""

from collections.abc import Callable
from typing import Any

from support import counts, eventually, receive

from holdfast_client import Holdfast, HoldfastError, Outgoing, Queue


def attempt(operation: Callable[[Any], object], value: object) -> None:
    try:
        operation(value)
    except (TypeError, ValueError):
        pass
    except HoldfastError as error:
        if not 400 <= (error.status or 0) < 500:
            raise


def test_empty_filter_is_refused_or_selects_nothing(client: Holdfast, queue: Queue, name: str) -> None:
    queue.send_all([1, Outgoing(2, group="a")])
    with queue.worker(lambda _: 1 / 0):
        eventually(lambda: counts(queue) == {"dead": 2})
    queue.send_all([3, Outgoing(4, group="b")])
    queue.schedule("s", 5, cron="@yearly", paused=True)
    cache = client.cache(name)
    cache.create()
    cache.set("plain", 1)
    cache.set("tagged", 1, tags=["t"])
    required: dict[str, Callable[[Any], object]] = {
        "purge_group": queue.purge_group,
        "pause_group": queue.pause_group,
        "cancel": queue.cancel,
        "unschedule": queue.unschedule,
        "state": lambda value: queue.purge(states=[value]),
        "id": lambda value: queue.redrive(ids=[value]),
        "tag": cache.purge,
        "no tags": lambda _: cache.purge(),
        "delete": cache.delete,
    }
    optional: dict[str, Callable[[Any], object]] = {
        "states": lambda value: queue.purge(states=value),
        "older_than": lambda value: queue.purge(older_than=value),
        "states of a group": lambda value: queue.purge_group("b", states=value),
        "older_than of a group": lambda value: queue.purge_group("b", older_than=value),
        "group": lambda value: queue.redrive(group=value),
        "reason": lambda value: queue.redrive(reason=value),
        "ids": lambda value: queue.redrive(ids=value),
    }
    empty: list[object] = ["", " ", "\n", [], ()]
    for label, operation in (required | optional).items():
        for value in [*empty, None]:
            attempt(operation, value)
        assert counts(queue) == {"ready": 2, "dead": 2}, label
        assert len(queue.schedules()) == 1, label
        assert all(map(cache.get, ["plain", "tagged"])), label
    assert len(receive(queue, 2)) == 2
