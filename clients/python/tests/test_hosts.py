"""The client within host programs: threads, greenlets, signals and garbage collection."""

import asyncio
import gc
import signal
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from queue import SimpleQueue

import pytest
from support import LONG_TIMEOUTS, TIMEOUT, Launcher, counts, eventually

from holdfast_client import AsyncHoldfast, GrantLostError, Holdfast, Message, Queue
from holdfast_client._context import CLOSE_SECONDS
from holdfast_client._runtime import private_loop


def test_threads_keep_a_counter_exact(client: Holdfast, name: str) -> None:
    counter = [0]

    def increment(_: int) -> None:
        with client.lock(name):
            value = counter[0]
            time.sleep(0.002)
            counter[0] = value + 1

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(increment, range(20)))
    assert counter == [20]


@pytest.mark.usefixtures("queue")
@pytest.mark.parametrize("mode", ["patch-first", "preload"])
def test_greenlets_keep_a_counter_exact_and_see_no_event_loop(launch: Launcher, mode: str) -> None:
    assert launch("greenlets.py", mode).wait(TIMEOUT) == 0


def test_entered_hold_refuses_another_thread_and_survives_nesting(client: Holdfast, name: str) -> None:
    with client.lock(name) as hold, ThreadPoolExecutor() as pool:
        with pytest.raises(RuntimeError, match=r"with holdfast\.lock\(name\)"):
            pool.submit(hold.__enter__).result()
        with hold:
            pass
        assert hold.held
    assert not hold.held


def test_entered_hold_refuses_another_task(url: str, name: str) -> None:
    async def main() -> None:
        async with AsyncHoldfast(url, **LONG_TIMEOUTS) as client, (opening := client.lock(name)) as hold:
            for entering in (hold.__aenter__, opening.__aenter__):
                with pytest.raises(RuntimeError, match=r"with holdfast\.lock\(name\)"):
                    await asyncio.create_task(entering())
            assert hold.held

    asyncio.run(main())


@pytest.mark.parametrize(("raised", "seen"), [(KeyboardInterrupt, KeyboardInterrupt), (LookupError, GrantLostError)])
def test_loss_replaces_only_ordinary_exceptions(
    client: Holdfast, name: str, raised: type[BaseException], seen: type[BaseException]
) -> None:
    def blocking() -> None:
        with client.lock(name) as hold:
            hold._claim.lose("a test")
            raise raised

    async def asynchronous() -> None:
        async with client._inner.lock(name) as hold:
            hold._claim.lose("a test")
            raise raised

    with pytest.raises(seen):
        blocking()
    with pytest.raises(seen):
        asyncio.run(asynchronous())


def test_close_does_not_wait_for_the_lock_of_its_caller(client: Holdfast, name: str) -> None:
    with client.lock(name) as hold:
        client.close(TIMEOUT)
        assert hold.held
    eventually(lambda: not hold._claim.session.alive)


def test_heartbeats_do_not_need_the_private_loop(url: str, name: str) -> None:
    resume = threading.Event()
    started: SimpleQueue[Message] = SimpleQueue()

    def handle(message: Message) -> None:
        started.put(message)
        resume.wait()

    with Holdfast(url, request_timeout=TIMEOUT, session_ttl=20) as client, client.lock(name) as hold:
        queue = client.queue(name)
        queue.create(visibility=20)
        queue.send("job")
        worker = queue.worker(handle)
        message = started.get(timeout=TIMEOUT)
        [delivery] = worker._inner._running
        private_loop().call_soon_threadsafe(resume.wait)
        blocked = time.monotonic()
        try:
            eventually(lambda: min(delivery._confirmed, hold._claim.session._confirmed) > blocked)
        finally:
            resume.set()
        assert not message.cancelled.is_set()


def test_dropped_client_closes_after_its_last_grant(url: str, name: str, caplog: pytest.LogCaptureFixture) -> None:
    hold = Holdfast(url, **LONG_TIMEOUTS).lock(name)
    eventually(lambda: gc.collect() >= 0 and "never closed" in caplog.text)
    assert hold.held
    hold.release()
    eventually(lambda: hold._claim.session.transport.closed)
    assert not hold._claim.session.alive


def terminate_during_job(queue: Queue, launch: Launcher, mode: str) -> subprocess.Popen[str]:
    queue.send_all([1, 2])
    process = launch("consumer.py", mode)
    assert process.stdout
    assert "started\n" in process.stdout
    process.terminate()
    assert any("second SIGTERM" in line for line in process.stdout)
    return process


def test_sigterm_waits_for_a_long_job(queue: Queue, launch: Launcher) -> None:
    process = terminate_during_job(queue, launch, "blocking")
    with pytest.raises(subprocess.TimeoutExpired):
        process.wait(CLOSE_SECONDS + 1)
    process.communicate(timeout=TIMEOUT)
    assert (process.returncode, counts(queue)) == (0, {"ready": 1})


@pytest.mark.parametrize(("mode", "status"), [("main", 0), ("gather", 0), ("task", -signal.SIGTERM)])
def test_sigterm_ends_an_asyncio_program_after_its_job(queue: Queue, launch: Launcher, mode: str, status: int) -> None:
    process = terminate_during_job(queue, launch, mode)
    process.communicate(timeout=TIMEOUT)
    assert (process.returncode, counts(queue)) == (status, {"ready": 1})


def test_shutdown_timeout_cancels_the_job_with_a_warning(queue: Queue, launch: Launcher) -> None:
    process = terminate_during_job(queue, launch, "limited")
    assert process.wait(TIMEOUT) == 0
    assert process.stdout
    assert "the time to close has run out" in process.stdout.read()


def test_second_sigterm_ends_the_process(queue: Queue, launch: Launcher) -> None:
    process = terminate_during_job(queue, launch, "blocking")
    process.terminate()
    assert process.wait(TIMEOUT) == -signal.SIGTERM


@pytest.mark.parametrize("mode", ["plain", "late-patch"])
def test_heartbeats_use_tls_and_verify_the_host(launch: Launcher, tmp_path: Path, mode: str) -> None:
    command = "openssl req -x509 -newkey ed25519 -nodes -keyout - -subj /CN=node -addext subjectAltName=IP:127.0.0.1"
    pem = tmp_path / "node.pem"
    pem.write_bytes(subprocess.check_output(command.split()))
    trusted, foreign = launch("tls_heartbeat.py", str(pem), mode).communicate(timeout=TIMEOUT)[0].splitlines()
    assert trusted == "127.0.0.1 responded"
    assert "Hostname mismatch" in foreign
