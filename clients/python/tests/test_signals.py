"""The interception of SIGTERM. `test_hosts.py` tests it with whole programs."""

import asyncio
import signal
import threading
import time
from unittest.mock import patch

from holdfast_client._runtime import private_loop
from holdfast_client._signals import sigterm_event

IDLE_SECONDS = 30


def test_idle_event_loop_notices_a_signal_that_another_thread_received() -> None:
    async def wait_for_signal() -> None:
        with sigterm_event() as stop:
            # After the first wake-up, so that the test also needs the next one.
            threading.Timer(1.5, lambda: signal.pthread_kill(threading.get_ident(), signal.SIGTERM)).start()
            stopped = asyncio.wrap_future(asyncio.run_coroutine_threadsafe(stop.wait(), private_loop()))
            await asyncio.wait([stopped], timeout=IDLE_SECONDS)

    began = time.monotonic()
    asyncio.run(wait_for_signal())
    assert time.monotonic() - began < IDLE_SECONDS


def test_consumers_that_come_and_go_leave_no_timers() -> None:
    async def count_timers() -> int:
        with sigterm_event(), patch.object(asyncio.get_running_loop(), "call_later") as call_later:
            for _ in range(3):
                with sigterm_event():
                    pass
            return call_later.call_count

    assert asyncio.run(count_timers()) == 0
