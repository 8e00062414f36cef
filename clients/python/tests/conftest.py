import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from uuid import uuid4

import pytest
from stub_node import StubNode
from support import LONG_TIMEOUTS, Launcher

from holdfast_client import Holdfast, Queue
from holdfast_client._connections import Endpoint
from holdfast_client._http import DraftRequest

pytest_plugins = ["holdfast_client.pytest_plugin"]

TESTS = Path(__file__).parent
os.environ.setdefault("HOLDFAST_JAR", str(TESTS.parents[2] / "target/holdfast.jar"))


@pytest.fixture(scope="session")
def url(request: pytest.FixtureRequest) -> str:
    """The tests that run under another interpreter share the node of their parent."""
    return os.environ.get("HOLDFAST_TEST_URL") or str(request.getfixturevalue("holdfast_node").url)


@pytest.fixture
def client(url: str) -> Iterator[Holdfast]:
    with Holdfast(url, **LONG_TIMEOUTS) as client:
        yield client


@pytest.fixture
def stub() -> Iterator[StubNode]:
    with StubNode() as node:
        yield node


@pytest.fixture
def requests(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """The method and target of each request that this process sends, such as `GET caches/c/entries/k`."""
    lines: list[str] = []
    draft = Endpoint.request

    def record(endpoint: Endpoint, method: str, target: str, headers: dict[str, str], body: bytes) -> DraftRequest:
        lines.append(f"{method} {target.removeprefix('/api/v1/')}")
        return draft(endpoint, method, target, headers, body)

    monkeypatch.setattr(Endpoint, "request", record)
    return lines


@pytest.fixture
def name() -> str:
    return uuid4().hex


@pytest.fixture
def queue(client: Holdfast, name: str) -> Queue:
    queue = client.queue(name)
    queue.create(visibility=600, failures_max=1)
    return queue


@pytest.fixture
def launch(url: str, name: str) -> Iterator[Launcher]:
    """Starts a script of `programs` with the test's name as its first argument."""
    environment = os.environ | {"HOLDFAST_URL": url, "PYTHONPATH": str(TESTS.parent / "src")}
    with ExitStack() as stack:

        def start(script: str, *arguments: str, **variables: str) -> subprocess.Popen[str]:
            command = [sys.executable, "-u", str(TESTS / "programs" / script), name, *arguments]
            process = subprocess.Popen(
                command, env=environment | variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
            )
            stack.enter_context(process)
            stack.callback(process.kill)
            return process

        yield start
