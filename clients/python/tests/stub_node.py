"""An HTTP server that grants every request and records it."""

import json
import ssl
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from email.message import Message
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, Self


@dataclass
class Seen:
    line: str
    """The method and the target, such as `GET caches/c/entries/k`."""
    headers: Message
    body: Any
    connection: Any


@dataclass
class Reply:
    content: bytes
    headers: list[tuple[str, str]] = field(default_factory=list)
    status: int = 200


class StubNode(ThreadingHTTPServer):
    request_queue_size = 256

    def __init__(self, tls: ssl.SSLContext | None = None) -> None:
        super().__init__(("127.0.0.1", 0), _Exchange)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}"
        self.requests: list[Seen] = []
        self.acks: list[str] = []
        self.respond: Callable[[Seen], object] = lambda _: None
        """Replaces the response with a `Reply` or with JSON, unless it returns `None`."""
        self.session_ttl = 600
        self.tls = tls
        self._ready: list[object] = []
        self._lock = threading.Lock()
        self._closed = threading.Event()

    def __enter__(self) -> Self:
        threading.Thread(target=self.serve_forever, args=[0.01], daemon=True).start()
        return self

    def __exit__(self, *exc_info: object) -> None:
        self._closed.set()
        self.shutdown()
        self.server_close()

    def hang(self) -> None:
        self._closed.wait()

    def enqueue(self, count: int, **fields: object) -> None:
        message = {"attempt": 1, "fence": "1", "body": "", "visibilityMillis": 600_000}
        with self._lock:
            self._ready += [{"id": f"{id}", "receipt": f"r{id}", **message, **fields} for id in range(count)]

    def seen(self, text: str) -> list[Seen]:
        return [each for each in self.requests if text in f"{each.line} {each.body}"]

    def grant(self, request: Seen) -> object:
        if request.line == "POST sessions":
            return {"session": "s", "ttlMillis": self.session_ttl * 1000}
        if "/events" in request.line:
            self.hang()
        if not request.line.endswith(("receive", "settle")):
            return {"id": "0-1", "state": "HELD", "token": "1"}
        body = request.body
        count = body.get("receive", body).get("max", 0)
        if not self._ready:
            time.sleep(0.05)
        with self._lock:
            self.acks += body.get("acks", [])
            messages, self._ready = self._ready[:count], self._ready[count:]
        outcomes = [{"outcome": "done"} for name in ("acks", "releases", "extends") for _ in body.get(name, [])]
        return {"outcomes": outcomes, "messages": messages}

    def finish_request(self, request: Any, client_address: Any) -> None:
        with suppress(OSError):
            if self.tls:
                request = self.tls.wrap_socket(request, server_side=True, do_handshake_on_connect=False)
                try:
                    request.do_handshake()
                except ssl.SSLError:
                    self.hang()  # closing could reset the connection before the client has read the alert
            with request:
                super().finish_request(request, client_address)


class _Exchange(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: StubNode

    def serve(self) -> None:
        content = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        body = json.loads(content) if self.headers.get_content_type() == "application/json" else content
        seen = Seen(f"{self.command} {self.path.removeprefix('/api/v1/')}", self.headers, body, self.connection)
        self.server.requests.append(seen)
        reply = self.server.respond(seen) or self.server.grant(seen)
        if not isinstance(reply, Reply):
            reply = Reply(json.dumps(reply).encode())
        self.send_response_only(reply.status)
        standard = [("Holdfast-Node", "n1"), ("ETag", '"1"'), ("Content-Length", str(len(reply.content)))]
        for name, value in standard + reply.headers:
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(reply.content)

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = serve  # noqa: N815
