"""The transport against scripted servers."""

import asyncio
import json
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager, suppress

import pytest
from support import TIMEOUT

from holdfast_client import AsyncHoldfast, HoldfastError, OutcomeUnknownError, UnavailableError
from holdfast_client._config import Config
from holdfast_client._connections import Endpoint
from holdfast_client._http import Codec
from holdfast_client._transport import Lane, Request, Transport

HEAD = b"HTTP/1.1 200 OK\r\nHoldfast-Node: n1\r\n"


@asynccontextmanager
async def serve(
    respond: Callable[[bytes], Awaitable[object]], response_head: bytes = HEAD
) -> AsyncIterator[tuple[str, list[object]]]:
    """Provides the URL and the connections of a server that maps the body of each request to JSON."""
    connections: list[object] = []

    async def on_connection(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        connections.append(writer)
        with suppress(EOFError, OSError, asyncio.CancelledError):
            while head := await reader.readuntil(b"\r\n\r\n"):
                length = int(head.partition(b"Content-Length:")[2].partition(b"\r")[0] or 0)
                body = json.dumps(await respond(await reader.readexactly(length))).encode()
                writer.write(response_head + b'ETag: "1"\r\nContent-Length: %d\r\n\r\n%s' % (len(body), body))
        writer.close()

    server = await asyncio.start_server(on_connection, "127.0.0.1")
    try:
        yield f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}", connections
    finally:
        server.close()


def test_burst_of_loads_shares_few_connections() -> None:
    async def main() -> None:
        async with (
            serve(lambda _: asyncio.sleep(0, 7)) as (url, connections),
            AsyncHoldfast(url, requests_max=4, request_timeout=TIMEOUT) as client,
        ):
            loads = (client.cache("c").get_or_load("k", asyncio.Event().wait) for _ in range(300))
            assert await asyncio.gather(*loads) == [b"7"] * 300
            assert len(connections) <= 4

    asyncio.run(main())


@pytest.mark.parametrize(
    ("lane", "busy", "other"),
    [(Lane.CALL, "caches/c/entries/{}", "queues/q"), (Lane.FILL_WAIT, "caches/c/entries/a", "caches/c/entries/b")],
)
def test_burst_takes_turns_with_other_requests(lane: Lane, busy: str, other: str) -> None:
    bodies: list[bytes] = []

    async def record(body: bytes) -> None:
        bodies.append(body)

    async def main() -> None:
        async with serve(record) as (url, _):
            transport = Transport(Config(url, {"requests_max": 1, "request_timeout": TIMEOUT}))
            burst = [Request("PUT", busy.format(index), lane=lane) for index in range(20)]
            await asyncio.gather(*map(transport.send, [*burst, Request("PUT", other, 1, lane=lane)]))
            transport.close()

    asyncio.run(main())
    assert bodies.index(b"1") == 2


def test_lasting_rejection_is_not_reported_as_a_lost_majority() -> None:
    head = HEAD.replace(b"200 OK", b"429 Too Many Requests") + b"Retry-After: 3600\r\n"

    async def main() -> None:
        async with (
            serve(lambda _: asyncio.sleep(0, {"code": "queue-full", "detail": "no room"}), head) as (url, _),
            AsyncHoldfast(url, request_timeout=TIMEOUT) as client,
        ):
            await client.queue("q").send("x")

    with pytest.raises(UnavailableError, match=r"no room$") as raised:
        asyncio.run(main())
    assert isinstance(raised.value.__cause__, HoldfastError)
    assert (raised.value.code, raised.value.__cause__.code) == ("unavailable", "queue-full")


def test_outage_fails_waiting_calls_without_sending_them() -> None:
    async def main() -> None:
        async with serve(lambda _: asyncio.sleep(600)) as (url, _):
            transport = Transport(Config(url, {"requests_max": 1, "request_timeout": 1}))
            requests = [Request("POST", "path") for _ in range(10 * TIMEOUT)]
            async with asyncio.timeout(TIMEOUT):
                errors = await asyncio.gather(*map(transport.send, requests), return_exceptions=True)
            assert {type(error) for error in errors} <= {UnavailableError, OutcomeUnknownError}
            assert {type(error) for error, each in zip(errors, requests, strict=True) if not each.sent} == {
                UnavailableError
            }

    asyncio.run(main())


def test_cancellation_ends_a_call_at_every_step() -> None:
    async def main() -> None:
        async with serve(lambda _: asyncio.sleep(600)) as (url, _):
            transport = Transport(Config(url, {"requests_max": 1, "request_timeout": 600}))
            for steps in range(30):
                call = asyncio.create_task(transport.send(Request("POST", "path")))
                for _step in range(steps):
                    await asyncio.sleep(0)
                call.cancel()
                await asyncio.wait([call], timeout=TIMEOUT)
                assert call.cancelled()

    asyncio.run(main())


def test_purge_continues_until_it_is_complete() -> None:
    async def respond(body: bytes) -> object:
        return {"purged": 5, "more": json.loads(body) != {"states": ["dead"], "upTo": ["0-9"]}, "upTo": ["0-9"]}

    async def main() -> None:
        async with serve(respond) as (url, _), AsyncHoldfast(url, request_timeout=TIMEOUT) as client:
            assert await asyncio.wait_for(client.queue("q").purge(states=["dead"]), TIMEOUT) == 10

    asyncio.run(main())


@pytest.fixture
def codec() -> Codec:
    codec, request = (
        Codec(),
        Endpoint("http://[::1]:81/a b", Config("http://node", {}).tls).request("GET", "/c", {}, b"").checked(),
    )
    assert codec.encode_head(request) + codec.encode_body(request) == b"GET /a%20b/c HTTP/1.1\r\nHost: [::1]:81\r\n\r\n"
    return codec


@pytest.mark.parametrize(
    ("chunks", "reusable"),
    [
        ([HEAD, b"Transfer-Encoding: chunked\r\n\r\n1\r\no\r\n", b"1\r\nk\r\n0\r\n\r\n"], True),
        ([b"HTTP/1.1 103 Early Hints\r\n\r\n", HEAD, b"Content-Length: 2\r\n\r\nok"], True),
        ([HEAD, b"Connection: close\r\nContent-Length: 2\r\n\r\nok"], False),
        ([HEAD, b"Content-Length: 2\r\n\r\nok, and more"], False),
        ([HEAD, b"\r\nok", b""], False),
    ],
)
def test_connection_is_reused_only_after_a_clean_response(codec: Codec, chunks: list[bytes], reusable: bool) -> None:
    [response] = filter(None, map(codec.decode, chunks))
    assert (response.content, codec.reusable) == (b"ok", reusable)


@pytest.mark.parametrize("data", [b"", b"not HTTP\r\n\r\n", HEAD + b"Content-Length: 9\r\n\r\nshort"])
def test_incomplete_response_is_a_connection_error(codec: Codec, data: bytes) -> None:
    with pytest.raises(ConnectionError):
        list(map(codec.decode, [data, b""]))
