"""The fixtures that pytest finds once this package is installed."""

from collections.abc import Iterator

import pytest

from ._blocking import Holdfast
from .testing import DisposableNode


@pytest.fixture(scope="session")
def holdfast_node() -> Iterator[DisposableNode]:
    """A disposable node that all tests share. `HOLDFAST_JAR` names the server's jar."""
    with DisposableNode() as node:
        yield node


@pytest.fixture
def holdfast(holdfast_node: DisposableNode) -> Iterator[Holdfast]:
    """A client of that node, which is closed after the test. Queues and caches remain."""
    with Holdfast(holdfast_node.url, key="") as client:
        yield client
