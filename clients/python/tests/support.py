import subprocess
import time
from collections.abc import Callable
from queue import SimpleQueue

from holdfast_client import ClientOptions, Message, Queue

TIMEOUT = 120
LONG_TIMEOUTS: ClientOptions = {"request_timeout": TIMEOUT, "session_ttl": TIMEOUT}

Launcher = Callable[..., subprocess.Popen[str]]


def eventually(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT
    while not condition():
        assert time.monotonic() < deadline, "the condition was not met in time"
        time.sleep(0.1)


def receive(queue: Queue, count: int) -> list[Message]:
    messages: SimpleQueue[Message] = SimpleQueue()
    with queue.worker(messages.put):
        return [messages.get(timeout=TIMEOUT) for _ in range(count)]


def counts(queue: Queue) -> dict[str, int]:
    """Returns the number of messages in each state that has any."""
    stats = vars(queue.stats())
    return {state: stats[state] for state in ("ready", "in_flight", "delayed", "dead") if stats[state]}
