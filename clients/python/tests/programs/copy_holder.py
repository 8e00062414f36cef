"""Holds a copy of the entry `k`, and prints its value for each line of input: copy_holder.py CACHE MODE."""

import os
import sys
import threading
import time
from importlib import import_module

name, mode = sys.argv[1:]


def main() -> None:
    if mode == "gevent":
        import_module("gevent.monkey").patch_all()
    from holdfast_client import Holdfast, _copy_table
    from holdfast_client._runtime import private_loop

    cache = Holdfast(request_timeout=120).cache(name).with_local_copies()

    def value() -> object:
        entry = cache.get("k")
        return entry and entry.value

    def await_copy() -> None:
        assert cache._inner._copies
        while not cache._inner._copies.get("k"):
            value()
            time.sleep(0.05)

    await_copy()
    if mode == "fork":
        if child := os.fork():
            status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
            print("parent", value())
            sys.exit(status)
        assert cache._inner._copies
        assert not cache._inner._copies.get("k"), "nothing would invalidate an inherited copy"
        await_copy()
    resume = threading.Event()
    if mode in ("blocked", "suspended"):
        blocked = threading.Event()

        def stop_polling() -> None:
            blocked.set()
            resume.wait()

        private_loop().call_soon_threadsafe(stop_polling)
        blocked.wait()
    if mode == "suspended":
        stopped_at = time.monotonic()
        vars(_copy_table)["monotonic"] = lambda: stopped_at
    print("holding")
    for _ in sys.stdin:  # under gevent, this blocks all greenlets
        if mode in ("blocked", "suspended"):
            threading.Timer(0.2, resume.set).start()  # a stale copy would be returned before that
        print(value())


main()
