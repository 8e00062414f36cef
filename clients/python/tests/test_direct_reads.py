"""Tests the first attempt of a blocking read, which runs on the caller's thread."""

import gzip
import signal
import socket
import sys
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from stub_node import Reply, Seen, StubNode
from support import TIMEOUT

from holdfast_client import Cache, ClosedError, Holdfast, HoldfastError, UnavailableError, _blocking


def value(cache: Cache) -> bytes | None:
    entry = cache.get("k")
    return entry.data if entry else None


@pytest.fixture
def cache(stub: StubNode) -> Iterator[Cache]:
    """A cache whose client has reached the node, and can therefore read directly."""
    with Holdfast(stub.url, request_timeout=TIMEOUT) as client:
        client.cache("c").get("k")
        yield client.cache("c")


@pytest.mark.parametrize(
    ("reply", "expected"),
    [
        (Reply(b""), b""),
        (Reply(b"a\r\n\r\nb" * 100_000), b"a\r\n\r\nb" * 100_000),
        (Reply(gzip.compress(b"x"), [("Content-Encoding", "gzip")]), b"x"),
        (Reply(b"x", [("ETag", '"1"'), ("Cache-Tag", "\xfc")]), b"x"),
        (Reply(b'{"code": "entry-unknown"}', status=404), None),
    ],
    ids=["empty", "long", "compressed", "unusual headers", "miss"],
)
def test_reads_share_a_connection_without_the_private_loop(
    stub: StubNode, cache: Cache, reply: Reply, expected: bytes | None, monkeypatch: pytest.MonkeyPatch
) -> None:
    stub.respond = lambda _: reply
    with monkeypatch.context() as patch:
        patch.setattr(_blocking, "block", None)
        assert [value(cache), value(cache)] == [expected, expected]
    pooled, first, second = stub.requests
    assert pooled.connection is not first.connection is second.connection
    assert pooled.headers.items() == first.headers.items()
    assert "Holdfast-Routing" not in first.headers, "a node would not serve the hit on its fast path"


@pytest.mark.parametrize(
    "sent",
    [
        b"",
        b"nonsense\r\n\r\n",
        *(b"HTTP/1.1 200 \r\nHoldfast-Node: n1\r\nContent-Length: 2\r\n\r\n" + it for it in (b"a", b"abc")),
    ],
)
def test_broken_response_is_retried(stub: StubNode, cache: Cache, sent: bytes) -> None:
    def respond(request: Seen) -> Reply:
        if len(stub.requests) == 2:
            request.connection.sendall(sent)
            request.connection.shutdown(socket.SHUT_RDWR)
        return Reply(b"whole")

    stub.respond = respond
    assert [value(cache), value(cache)] == [b"whole", b"whole"]


def test_rejection_is_raised(stub: StubNode, cache: Cache) -> None:
    stub.respond = lambda _: Reply(b'{"code": "cache-unknown"}', status=404)
    with pytest.raises(HoldfastError, match="cache-unknown"):
        cache.get("k")


def test_frozen_node_is_avoided() -> None:
    with StubNode() as one, StubNode() as two, Holdfast([one.url, two.url], cache_timeout=6) as client:
        cache = client.cache("c")
        cache.get("k")
        frozen, other = (one, two) if one.requests else (two, one)
        frozen.requests.clear()
        frozen.respond, other.respond = lambda _: frozen.hang(), lambda _: Reply(b"other")
        assert [value(cache), value(cache)] == [b"other", b"other"]
        assert len(frozen.requests) == 1


def test_direct_attempt_counts_towards_the_timeout(stub: StubNode) -> None:
    with Holdfast(stub.url, cache_timeout=3) as client:
        client.cache("c").get("k")
        stub.respond = lambda _: stub.hang()
        start = time.monotonic()
        with pytest.raises(UnavailableError):
            client.cache("c").get_many(["k"])
        assert time.monotonic() - start >= 2
        assert len(stub.seen("POST")) <= 3  # each attempt takes a third


def test_timeout_may_exceed_that_of_any_socket(stub: StubNode) -> None:
    stub.respond = lambda _: Reply(b"x")
    with Holdfast(stub.url, request_timeout=sys.maxsize) as client:
        assert [value(client.cache("c")), value(client.cache("c"))] == [b"x", b"x"]


def test_alarm_of_the_application_ends_a_read(stub: StubNode, cache: Cache) -> None:
    caller, raised, signalling = threading.get_ident(), threading.Event(), threading.Lock()

    def on_alarm(_: int, frame: Any) -> None:
        # asyncio discards an OSError while it wakes its loop.
        if not raised.is_set() and not frame.f_globals["__name__"].startswith("asyncio"):
            raised.set()
            raise TimeoutError("the application's limit")

    def respond(_: Seen) -> None:
        with signalling:
            while not raised.wait(0.05):
                signal.pthread_kill(caller, signal.SIGALRM)

    stub.respond, previous = respond, signal.signal(signal.SIGALRM, on_alarm)
    try:
        with pytest.raises(TimeoutError, match="the application's limit"):
            cache.get("k")
    finally:
        raised.set()
        with signalling:
            signal.signal(signal.SIGALRM, previous)


def test_rotated_key_is_used(stub: StubNode, tmp_path: Path) -> None:
    (file := tmp_path / "key").write_text("old")
    with Holdfast(stub.url, key_file=file, request_timeout=TIMEOUT) as client:
        client.cache("c").get("k")
        file.write_text("new")
        client.cache("c").get("k")
    assert [request.headers["Authorization"] for request in stub.requests] == ["Bearer old", "Bearer new"]


def test_closed_client_reads_nothing(stub: StubNode) -> None:
    with Holdfast(stub.url, request_timeout=TIMEOUT) as client:
        cache = client.cache("c")
        assert value(cache) == value(cache)
    with pytest.raises(ClosedError):
        cache.get("k")
    assert len(stub.requests) == 2
