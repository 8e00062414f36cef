"""The interface through which scenarios store data, and state what a later version must respond."""

import json
import time
import uuid
from email.message import Message
from typing import Any, NamedTuple
from urllib.error import HTTPError
from urllib.request import ProxyHandler, Request, build_opener

Headers = dict[str, str]

JSON = {"Content-Type": "application/json"}
TIMEOUT_SECONDS = 60


class Response(NamedTuple):
    status: int
    headers: Message
    body: bytes


def compact(value: object) -> str:
    return json.dumps(value, separators=(",", ":"))


class Expectation:
    """A row of expected.tsv. Its methods add conditions on the response, in the notation of StoredExpectation."""

    def __init__(self, *cells: str) -> None:
        self.cells = list(cells)

    def text(self, *fragments: str) -> "Expectation":
        """Requires these fragments in the body. The prefixes !, header:, sha256: and greater: select other checks."""
        self.cells += fragments
        return self

    def fields(self, **values: object) -> "Expectation":
        """Requires these JSON fields, at any depth."""
        return self.text(*(f'"{name}":{compact(value)}' for name, value in values.items()))


class Recording:
    """Sends requests such as "GET /locks/a" to a node, and collects expectations."""

    def __init__(self, url: str) -> None:
        self._url = url
        self._opener = build_opener(ProxyHandler({}))
        self._expectations: list[Expectation] = []

    @property
    def rows(self) -> list[str]:
        return ["\t".join(expectation.cells) + "\n" for expectation in self._expectations]

    def expect(
        self, title: str, request: str, body: object = None, status: int = 200, headers: Headers | None = None
    ) -> Expectation:
        """Adds a request for later versions. They get the requests in order, so one may depend on an earlier one."""
        lines = [f"{name}: {value}" for name, value in (({} if body is None else JSON) | (headers or {})).items()]
        content = "-" if body is None else compact(body)
        self._expectations.append(Expectation(title, *request.split(), "; ".join(lines) or "-", content, str(status)))
        return self._expectations[-1]

    def call(self, request: str, body: object = None, status: int | None = None, headers: Headers | None = None) -> Any:
        """Like exchange, but encodes a body other than bytes as JSON, and returns the decoded response."""
        content = body if body is None or isinstance(body, bytes) else compact(body).encode()
        response = self.exchange(request, content, status, ({} if body is None else JSON) | (headers or {}))
        return json.loads(response.body or "null")

    def exchange(
        self, request: str, body: bytes | None = None, status: int | None = None, headers: Headers | None = None
    ) -> Response:
        """Sends a request now, and retries during an election. Requires the given status, or otherwise a success."""
        method, path = request.split()
        defaults = {} if method == "GET" else {"Holdfast-Routing": "forward", "Idempotency-Key": str(uuid.uuid4())}
        prepared = Request(self._url + path, body, defaults | (headers or {}), method=method)
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while (response := self._send(prepared)).status in (503, 504) and time.monotonic() < deadline:
            time.sleep(0.2)
        if response.status not in (range(200, 300) if status is None else [status]):
            raise RuntimeError(f"{request} returned {response.status}: {response.body!r}")
        return response

    def _send(self, request: Request) -> Response:
        try:
            with self._opener.open(request, timeout=TIMEOUT_SECONDS) as response:
                return Response(response.status, response.headers, response.read())
        except HTTPError as error:
            return Response(error.code, error.headers, error.read())
