"""Names, TLS and proxies between the client and a node. Some tests need the loopback addresses of Linux."""

import gzip
import json
import socket
import ssl
import subprocess
import sys
import time
import zlib
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from stub_node import Reply, Seen, StubNode
from support import TIMEOUT, Launcher, eventually

from holdfast_client import ConfigurationError, Entry, Holdfast, UnavailableError

Resolver = Callable[[Callable[[], list[str]]], None]


@pytest.fixture
def resolve(monkeypatch: pytest.MonkeyPatch) -> Resolver:
    """Makes a function provide the addresses of every name."""
    original = socket.getaddrinfo

    def install(addresses: Callable[[], list[str]]) -> None:
        def look_up(_: str, *args: Any, **kwargs: Any) -> list[Any]:
            return [row for address in addresses() for row in original(address, *args, **kwargs)]

        monkeypatch.setattr(socket, "getaddrinfo", look_up)

    return install


@pytest.fixture
def unreachable(stub: StubNode) -> Iterator[list[str]]:
    """Provides addresses that drop connection attempts at the stub's port, because their backlog is full."""
    addresses = ["127.0.0.2", "127.0.0.3", "127.0.0.4"]
    with ExitStack() as stack:
        for address in addresses:
            stack.enter_context(socket.create_server((address, stub.server_port), backlog=0))
            stack.enter_context(socket.create_connection((address, stub.server_port)))
        yield addresses


@pytest.fixture(scope="module")
def pem(tmp_path_factory: pytest.TempPathFactory) -> Path:
    command = "openssl req -x509 -newkey ed25519 -nodes -keyout - -subj /CN=node -addext subjectAltName=IP:127.0.0.1"
    file = tmp_path_factory.mktemp("tls") / "node.pem"
    file.write_bytes(subprocess.check_output(command.split()))
    return file


@pytest.fixture
def secure(pem: Path) -> Iterator[StubNode]:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pem)
    context.set_alpn_protocols(["h2", "http/1.1"])
    with StubNode(context) as node:
        yield node


def read(url: str, **options: Any) -> Entry:
    with Holdfast(url, **{"request_timeout": TIMEOUT, **options}) as client:
        entry = client.cache("c").get("k")
        assert entry
        return entry


def assert_keepalive_arrives(node: StubNode, url: str, after_grant: Callable[[], object] = str, **options: Any) -> None:
    node.session_ttl = 12
    with Holdfast(url, request_timeout=TIMEOUT, **options) as client, client.lock("a") as hold:
        after_grant()
        eventually(lambda: node.seen("keepalive") or not hold.held)
        assert hold.held


def test_keepalive_passes_unreachable_addresses(stub: StubNode, unreachable: list[str], resolve: Resolver) -> None:
    resolve(lambda: [*unreachable, "127.0.0.1"])
    assert_keepalive_arrives(stub, f"http://node:{stub.server_port}")


def test_keepalive_does_not_wait_for_one_slow_lookup(stub: StubNode, resolve: Resolver) -> None:
    stalls: list[Callable[[], None]] = []

    def addresses() -> list[str]:
        if stalls:
            stalls.pop()()
        return ["127.0.0.1"]

    def stall_next_lookup() -> None:
        eventually(lambda: stub.seen("/events"))
        stalls.append(stub.hang)

    resolve(addresses)
    assert_keepalive_arrives(stub, f"http://node:{stub.server_port}", stall_next_lookup)
    assert not stalls


def test_frozen_address_of_a_name_is_tried_last(stub: StubNode, resolve: Resolver) -> None:
    resolve(lambda: ["127.0.0.2", "127.0.0.1"])
    with socket.create_server(("127.0.0.2", stub.server_port)):
        assert read(f"http://node:{stub.server_port}", request_timeout=9)


def test_call_that_cannot_connect_has_no_effect(stub: StubNode, unreachable: list[str]) -> None:
    client = Holdfast(f"http://{unreachable[0]}:{stub.server_port}", request_timeout=0.5)
    with client, pytest.raises(UnavailableError) as raised:
        client.queue("q").send("x")
    assert not isinstance(raised.value, ConfigurationError)


def test_connection_is_reused_until_it_has_been_idle_for_five_seconds(stub: StubNode) -> None:
    with Holdfast(stub.url, request_timeout=TIMEOUT) as client:
        for pause in (0, 0, 5.1):
            time.sleep(pause)
            client.queue("q").send("x")
    first, second, third = (request.connection for request in stub.requests)
    assert first is second is not third


def test_shared_context_that_offers_http2_still_uses_http1(secure: StubNode, pem: Path) -> None:
    context = ssl.create_default_context(cafile=pem)
    context.set_alpn_protocols(["h2", "http/1.1"])
    protocols: list[str] = []
    secure.respond = lambda request: protocols.append(request.connection.selected_alpn_protocol())
    read(secure.url, tls=context)
    assert protocols == ["http/1.1"]


def test_tls_true_serves_keepalives(secure: StubNode, pem: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SSL_CERT_FILE", str(pem))
    assert_keepalive_arrives(secure, secure.url, tls=True)


@pytest.mark.parametrize("source", ["file", "directory", "certifi", "HOLDFAST_CA"])
def test_authority_is_found(
    secure: StubNode, pem: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, source: str
) -> None:
    for variable in ("SSL_CERT_FILE", "SSL_CERT_DIR"):
        monkeypatch.delenv(variable, raising=False)
    if source == "directory":
        (tmp_path / "node.pem").write_bytes(pem.read_bytes())
        subprocess.check_call(["openssl", "rehash", tmp_path])
    elif source == "certifi":
        monkeypatch.setitem(sys.modules, "certifi", SimpleNamespace(where=lambda: str(pem)))
    elif source == "HOLDFAST_CA":
        monkeypatch.setenv(source, str(pem))
    assert read(secure.url, tls={"file": str(pem), "directory": str(tmp_path)}.get(source, True))


def test_flag_never_disables_verification(secure: StubNode) -> None:
    with pytest.raises(ConfigurationError, match="certificate verify failed"):
        read(secure.url, tls=True)
    with pytest.raises(ValueError, match="tls=False cannot disable"):
        read(secure.url, tls=False)


@pytest.mark.parametrize(("tls", "message"), [(7, "tls must be an ssl"), ("missing.pem", "tls must name a PEM")])
def test_unusable_tls_option_is_refused_only_with_https(stub: StubNode, tls: Any, message: str) -> None:
    with pytest.raises((TypeError, ValueError), match=message):
        Holdfast("https://node", tls=tls)
    assert read(stub.url, tls=tls)


def test_missing_client_certificate_is_named(secure: StubNode, pem: Path) -> None:
    assert secure.tls
    secure.tls.load_verify_locations(pem)
    secure.tls.verify_mode = ssl.CERT_REQUIRED
    context = ssl.create_default_context(cafile=pem)
    with Holdfast(secure.url, tls=context, request_timeout=TIMEOUT / 4) as client:
        with pytest.raises(ConfigurationError, match="requires a client certificate"):
            client.queue("q").send("x")
        context.load_cert_chain(pem)
        client.queue("q").send("x")


@pytest.mark.parametrize(
    ("coding", "content"),
    [("gzip", gzip.compress(b"value")), ("X-GZIP", gzip.compress(b"value")), ("identity", b"value")],
    ids=["gzip", "x-gzip", "identity"],
)
def test_compressed_response_is_decoded(stub: StubNode, coding: str, content: bytes) -> None:
    stub.respond = lambda _: Reply(content, [("Content-Encoding", coding)])
    assert read(stub.url).data == b"value"


def test_other_encoding_is_named_with_the_remedy(stub: StubNode) -> None:
    stub.respond = lambda _: Reply(zlib.compress(b"value"), [("Content-Encoding", "deflate")])
    with pytest.raises(UnavailableError, match=r"Content-Encoding deflate .* honor Accept-Encoding"):
        read(stub.url, request_timeout=1)


@pytest.mark.parametrize("coding", ["gzip", "deflate", "br", "zstd"])
def test_response_that_cannot_be_decoded_is_retried(stub: StubNode, coding: str) -> None:
    replies = [Reply(b"value"), Reply(b"\xff damaged", [("Content-Encoding", coding)])]
    stub.respond = lambda _: replies.pop()
    assert read(stub.url).data == b"value"


def test_client_asks_for_no_compression(stub: StubNode) -> None:
    read(stub.url)
    assert stub.requests[0].headers["Accept-Encoding"] == "identity"


def test_repeated_headers_are_combined(stub: StubNode) -> None:
    statuses = [("Cache-Status", "n1; hit; detail=stale"), ("Cache-Status", "edge; fwd=bypass")]
    stub.respond = lambda _: Reply(b"value", statuses)
    assert read(stub.url).stale


def test_duplicated_header_counts_once(stub: StubNode) -> None:
    stub.respond = lambda _: Reply(b"value", [("ETag", '"1"')])
    assert read(stub.url).version == 1


def test_header_that_is_not_utf8_is_read_as_latin1(stub: StubNode) -> None:
    stub.respond = lambda _: Reply(b"value", [("Content-Type", "text/plain; title=Grüße")])
    assert read(stub.url).content_type == "text/plain; title=Grüße"


@pytest.mark.parametrize(
    ("url", "host", "prefix"),
    [
        ("HTTP://Node_1.:{}/a b/", "node_1.", "/a%20b"),
        ("http://node:{}/a/../b/./c", "node", "/b/c"),
        ("http://bücher:{}/a%2Fb", "xn--bcher-kva", "/a%2Fb"),
        ("http://straße:{}/ü", "xn--strae-oqa", "/%C3%BC"),
    ],
)
def test_url_is_normalized(stub: StubNode, resolve: Resolver, url: str, host: str, prefix: str) -> None:
    if "ß" in url:
        pytest.importorskip("idna")
    resolve(lambda: ["127.0.0.1"])
    read(url.format(stub.server_port))
    [request] = stub.requests
    assert request.headers["Host"] == f"{host}:{stub.server_port}"
    assert request.line == f"GET {prefix}/api/v1/caches/c/entries/k"


def test_proxy_variables_are_ignored(stub: StubNode, monkeypatch: pytest.MonkeyPatch) -> None:
    for variable in ("HTTP_PROXY", "http_proxy", "ALL_PROXY"):
        monkeypatch.setenv(variable, "http://127.0.0.1:1")
    for variable in ("NO_PROXY", "no_proxy"):
        monkeypatch.delenv(variable, raising=False)
    assert read(stub.url)


def test_call_that_cannot_connect_leaves_the_connection_of_keepalives_open(stub: StubNode, resolve: Resolver) -> None:
    addresses = ["127.0.0.1"]
    resolve(lambda: addresses)
    stub.session_ttl = 12

    def close_unless_keepalive(request: Seen) -> Reply | None:
        if "/events" in request.line:  # an unanswered poll would retire the connections
            return Reply(b'{"code":"forbidden"}', [("Connection", "close")], 403)
        if "/keepalive" not in request.line:
            return Reply(json.dumps(stub.grant(request)).encode(), [("Connection", "close")])
        return None

    stub.respond = close_unless_keepalive
    with Holdfast(f"http://node:{stub.server_port}", request_timeout=5) as client, client.lock("a") as hold:
        eventually(lambda: stub.seen("keepalive"))
        addresses[0] = "127.0.0.2"
        with pytest.raises(UnavailableError):
            client.queue("q").send("x")
        count = len(stub.seen("keepalive"))
        eventually(lambda: len(stub.seen("keepalive")) > count or not hold.held)
        assert hold.held
        addresses[0] = "127.0.0.1"


def test_read_on_a_dropped_connection_raises_no_sigpipe(secure: StubNode, pem: Path, launch: Launcher) -> None:
    reader = launch("sigpipe.py", secure.url, str(pem))
    assert reader.stdout
    assert reader.stdout.readline() == "connected\n"
    dropped = secure.requests[-1].connection
    socket.socket.shutdown(dropped, socket.SHUT_RDWR)  # without TLS's farewell, as when a node is killed
    eventually(lambda: dropped.fileno() < 0)
    reader.communicate("\n", TIMEOUT)
    assert reader.returncode == 0
