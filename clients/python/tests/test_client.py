"""What needs no node."""

import asyncio
import pickle
import socket
import sys
import threading
from collections.abc import Callable, Iterator
from datetime import timedelta
from typing import Any

import pytest

from holdfast_client import BusyError, ClosedError, ConfigurationError, Holdfast
from holdfast_client._callbacks import ThreadCallback
from holdfast_client._errors import from_problem
from holdfast_client._runtime import Opening, Resource, block, on_private_loop
from holdfast_client._values import encode, members


@pytest.fixture
def client() -> Iterator[Holdfast]:
    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        with Holdfast(f"http://127.0.0.1:{refusing.getsockname()[1]}", key="") as holdfast:
            yield holdfast


CALLS: list[Callable[[Holdfast], object]] = [
    lambda client: client.lock("a"),
    lambda client: client.queue("a").consume(print),
    lambda client: client.topic("a").subscribe(print),
    lambda client: client.election("a").participate(print),
    lambda client: client.group("a").join("b"),
    lambda client: next(client.cache("a").watch()),
]


@pytest.mark.parametrize("call", CALLS)
def test_wrong_address_fails_even_unlimited_calls(client: Holdfast, call: Callable[[Holdfast], object]) -> None:
    with pytest.raises(ConfigurationError, match=r"127\.0\.0\.1.*Refused"):
        call(client)


@pytest.mark.parametrize("call", CALLS)
def test_closed_client_refuses_calls(client: Holdfast, call: Callable[[Holdfast], object]) -> None:
    client.close()
    with pytest.raises(ClosedError):
        call(client)


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"url": ""}, "HOLDFAST_URL"),
        ({"url": "node:8081"}, "must have the form"),
        ({"url": "http://node/api/v1"}, "must have the form"),
        ({"url": "http://user:secret@node"}, "credentials"),
        ({"key": "secret\nline"}, "one line"),
        ({"key": "secret", "key_file": "file"}, "not both"),
        ({"session_ttl": 15_000}, "2 to 3600 seconds"),
        ({"requests_max": 0}, "positive"),
        ({"serializer": pickle}, "encode and decode"),
        ({"ttl": 5}, "unknown option ttl"),
    ],
)
def test_invalid_option_is_named_without_secrets(options: dict[str, Any], message: str) -> None:
    with pytest.raises((TypeError, ValueError), match=message) as raised:
        Holdfast(**{"url": "http://node", **options})
    assert "secret" not in str(raised.value)


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda client: client.lock("a", wait="5s"), "seconds"),
        (lambda client: client.lock("a", lease=-1), "negative"),
        (lambda client: client.lock(7), "must be a str"),
        (lambda client: client.queue("a").schedule("s", 1, timezone="CET"), "use cron, every, zone"),
        (lambda client: client.queue("a").send(float("nan")), "JSON"),
        (lambda client: client.queue("a").send_all("text"), "list of messages"),
        (lambda client: client.queue("a").worker(asyncio.sleep), "AsyncHoldfast"),
        (lambda client: client.queue("a").worker(print, concurrency=0), "positive"),
        (lambda client: client.queue("a").worker(print, handler_timeout=0), "positive"),
        (lambda client: client.queue("a").consume(print, shutdown_timeout="1s"), "seconds"),
        (lambda client: client.queue("a").send([{1: "a", "1": "b"}]), "must be str"),
        (lambda client: client.queue("a").send(1, attributes={"a": None}), "attribute a must be a str"),
        (lambda client: client.queue("a").send(1, attributes={"a": b"x"}), "attribute a must be a str"),
        (lambda client: client.queue("a").send(1, attributes={"a": "x", "A": "y"}), "case"),
        (lambda client: client.queue("a").send(1, group=["a", "b"]), "group must be a str"),
        (lambda client: client.queue("a").purge(states=[]), "at least one"),
        (lambda client: client.cache("a").set("k", 1, tags="tag"), "list"),
    ],
)
def test_invalid_argument_fails_before_any_request(client: Holdfast, call: Any, message: str) -> None:
    with pytest.raises((TypeError, ValueError), match=message):
        call(client)


@pytest.mark.parametrize("value", [b"\x00\xff", b"", "Müller", "", "1", 0, None, {"n": [2**63]}])
def test_value_keeps_its_type(value: object) -> None:
    assert encode(value).value == value


def test_options_are_converted_but_attributes_are_not() -> None:
    converted = members(ttl=1e-9, group_rate={"per": timedelta(minutes=1)}, attributes={"lock_delay": "x"}, group=None)
    assert converted == {"ttl": "1ms", "groupRate": {"per": "60000ms"}, "attributes": {"lock_delay": "x"}}


def test_error_survives_pickling() -> None:
    copy = pickle.loads(pickle.dumps(from_problem(409, {"code": "lock-held"})))
    assert (type(copy), copy.code, copy.status) == (BusyError, "lock-held", 409)


def test_exit_of_a_handler_does_not_stop_the_private_loop() -> None:
    with pytest.raises(RuntimeError, match="SystemExit"):
        block(ThreadCallback[int](sys.exit)(1))


def test_resource_is_closed_if_its_caller_is_cancelled_as_it_arrives() -> None:
    opened, closed = threading.Event(), threading.Event()

    class Probe(Resource):
        async def close(self) -> None:
            closed.set()

    @on_private_loop
    async def open_probe() -> Probe:
        opened.set()
        return Probe()

    async def cancel_late() -> None:
        caller = asyncio.create_task(Opening(open_probe()))
        await asyncio.sleep(0)
        assert opened.wait(30)
        if not caller.cancel():
            await caller.result().close()
        await asyncio.wait([caller])

    asyncio.run(cancel_late())
    assert closed.wait(30)
