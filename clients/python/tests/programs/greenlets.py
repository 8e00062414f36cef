"""Uses the client as a gevent worker of gunicorn does: greenlets.py QUEUE patch-first|preload."""

import logging
import os
import sys
import threading
import time
from importlib import import_module

name, mode = sys.argv[1:]
native_sleep = time.sleep
url = os.environ["HOLDFAST_URL"].replace("127.0.0.1", "localhost")


def main() -> None:
    if mode == "patch-first":
        import_module("gevent.monkey").patch_all()
    import asyncio

    from holdfast_client import Holdfast, Message
    from holdfast_client._runtime import private_loop

    client = Holdfast(url, request_timeout=120, session_ttl=20, key=lambda: "unused")
    if mode == "preload":
        client.lock(name).release()
        if child := os.fork():
            sys.exit(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
        import_module("gevent.monkey").patch_all()
    gevent = import_module("gevent")
    counter, handler_threads, started = [0], [], threading.Event()

    logging_threads = set()

    class Recorder(logging.Handler):
        def emit(self, record: logging.LogRecord) -> None:
            logging_threads.add(threading.get_native_id())

    logging.getLogger().addHandler(Recorder())

    def increment() -> None:
        with client.lock(name):
            value = counter[0]
            time.sleep(0.002)
            counter[0] = value + 1

    def handle(message: Message) -> None:
        increment()
        handler_threads.append(threading.get_native_id())
        started.set()
        message.cancelled.wait()

    def lose_while_a_wait_times_out() -> None:
        hold = client.lock(f"{name}-lost")
        waiter = gevent.spawn(lambda: (hold.cancelled.wait(0.05), gevent.sleep(0.05)))

        def lose() -> None:
            private_loop().call_soon_threadsafe(hold._claim.lose, "a test")
            while not hold.cancelled.is_set():
                native_sleep(0.01)

        gevent.spawn_later(0.02, lose)
        gevent.sleep(0.001)
        native_sleep(0.1)  # both timers become due
        waiter.get()

    with client:
        lose_while_a_wait_times_out()
        gevent.joinall([gevent.spawn(increment) for _ in range(10)], raise_error=True)
        assert asyncio._get_running_loop() is None, "Django would refuse all queries"
        client.queue(name).send("job")
        worker = client.queue(name).worker(handle)
        started.wait()
        worker.close(0)
        assert handler_threads == [threading.get_native_id()]
        assert counter == [11]
        while not logging_threads:  # the cancellation is logged
            time.sleep(0.01)
        assert logging_threads == {threading.get_native_id()}, "the lock of a log handler is only safe for greenlets"
        if mode == "patch-first":
            with client.lock(name) as hold:
                confirmed = hold._claim.session._confirmed
                while hold.held and hold._claim.session._confirmed == confirmed:
                    native_sleep(0.1)  # blocks all greenlets, like a database driver written in C


main()
