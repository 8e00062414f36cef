import asyncio
import threading
from collections.abc import Iterator
from contextvars import ContextVar
from queue import SimpleQueue

import pytest
from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from support import LONG_TIMEOUTS, TIMEOUT, counts, eventually

from holdfast_client import AsyncWorker, Holdfast, Message, Queue, _delivery


def test_generator_is_refused_or_fails_its_message(queue: Queue) -> None:
    def generator(_: Message) -> Iterator[None]:
        yield

    with pytest.raises(TypeError, match="remove the yield"):
        queue.worker(generator)
    queue.send("job")
    queue.worker(lambda message: generator(message))
    eventually(lambda: counts(queue) == {"dead": 1})


def test_worker_of_a_closed_loop_stops_and_releases_its_messages(queue: Queue) -> None:
    async def start() -> AsyncWorker:
        started = asyncio.Event()

        async def handle(_: Message) -> None:
            started.set()
            await asyncio.sleep(600)

        worker = await queue._inner.worker(handle, concurrency=4)
        await started.wait()
        return worker

    queue.send(0)
    worker = asyncio.run(start())
    queue.send_all([1, 2])
    asyncio.run(asyncio.wait_for(worker.wait_closed(), TIMEOUT))
    eventually(lambda: counts(queue) == {"ready": 3})


def test_handler_that_closes_its_client_is_acknowledged(queue: Queue, url: str, name: str) -> None:
    queue.send_all([1, 2])
    with Holdfast(url, **LONG_TIMEOUTS) as own:
        own.queue(name).consume(lambda _: own.close(TIMEOUT))
    assert counts(queue) == {"ready": 1}


def test_handler_that_closes_its_worker_is_acknowledged(queue: Queue) -> None:
    async def main() -> None:
        worker: AsyncWorker = await queue._inner.worker(lambda _: worker.close(TIMEOUT))
        await queue._inner.send_all([1, 2])
        await worker.wait_closed()

    asyncio.run(main())
    assert counts(queue) == {"ready": 1}


def test_handler_that_outlasts_its_client_releases_its_message(queue: Queue, url: str, name: str) -> None:
    barrier = threading.Barrier(2, timeout=TIMEOUT)
    queue.send("job")
    own = Holdfast(url, **LONG_TIMEOUTS)
    own.queue(name).worker(lambda _: (barrier.wait(), barrier.wait()))
    barrier.wait()
    own.close(0)
    assert counts(queue) == {"in_flight": 1}
    barrier.wait()
    eventually(lambda: counts(queue) == {"ready": 1})


def test_timed_out_handler_fails_its_message(queue: Queue, caplog: pytest.LogCaptureFixture) -> None:
    queue.send("job")
    queue.worker(lambda message: message.cancelled.wait(), handler_timeout=0.1)
    eventually(lambda: counts(queue) == {"dead": 1})
    assert "exceeded handler_timeout" in caplog.text


def test_slow_handler_is_reported_and_learns_of_a_purge(
    queue: Queue, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_delivery, "_SLOW_HANDLER_VISIBILITIES", 0)
    queue.define(visibility=20)
    queue.send("job")
    queue.worker(lambda message: (queue.purge(states=["in-flight"]), message.cancelled.wait()))
    eventually(lambda: "its delivery has ended" in caplog.text)
    assert caplog.text.count("check that it is not blocked") == 1


def test_context_variable_does_not_reach_the_next_message(queue: Queue) -> None:
    user = ContextVar("user", default="nobody")
    seen: SimpleQueue[str] = SimpleQueue()

    def handle(message: Message) -> None:
        seen.put(user.get())
        user.set(message.text())

    queue.send_all(["alice"] * 5)
    queue.worker(handle)
    assert {seen.get(timeout=TIMEOUT) for _ in range(5)} == {"nobody"}


@pytest.mark.parametrize("blocking", [True, False])
def test_handler_continues_the_trace_of_the_sender(
    client: Holdfast, name: str, blocking: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    exporter, provider = InMemorySpanExporter(), TracerProvider()
    provider.add_span_processor(SimpleSpanProcessor(exporter))
    monkeypatch.setattr(trace, "get_tracer_provider", lambda: provider)
    queue = client.queue(name)
    queue.create(topic=name, visibility=600)
    with trace.get_tracer("test").start_as_current_span("request") as sender:
        queue.send(1)
        queue.send_all([2])
        asyncio.run(client._inner.topic(name).publish(3))
    queue.send("untraced")
    exporter.clear()
    current: list[trace.SpanContext] = []

    def handle(_: Message) -> None:
        current.append(trace.get_current_span().get_span_context())
        if len(current) == 4:
            client.close(TIMEOUT)

    if blocking:
        queue.consume(handle)
    else:
        asyncio.run(queue._inner.consume(lambda message: asyncio.to_thread(handle, message)))
    spans = exporter.get_finished_spans()
    assert [span.context for span in spans] == current
    assert [span.parent and span.parent.span_id for span in spans] == [sender.get_span_context().span_id] * 3 + [None]
    assert {(span.name, span.kind) for span in spans} == {(f"process {name}", trace.SpanKind.CONSUMER)}
