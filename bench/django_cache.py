"""Measures calls of Django's cache on Holdfast and on Redis, in alternating rounds, and prints a table."""

import argparse
import os
import socket
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from statistics import median
from typing import Any

from django.conf import settings  # type: ignore[import-untyped]
from django.core.cache import caches  # type: ignore[import-untyped]

VALUES = {f"key{number}": os.urandom(1024) for number in range(100)}
CALLS: dict[str, Callable[[Any], object]] = {
    "`get`, a hit": lambda cache: cache.get("key0")[0],
    "`get`, a miss": lambda cache: cache.get("missing"),
    "`get_many` of 100 keys": lambda cache: cache.get_many(VALUES)["key99"],
    "`set`": lambda cache: cache.set("written", VALUES["key0"]),
}
ROUND_SECONDS = 0.3


@contextmanager
def redis() -> Iterator[str]:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    command = ["redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", ""]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as server:
        try:
            if not any("Ready to accept" in line for line in server.stdout or ()):
                raise RuntimeError("redis-server did not start")
            yield f"redis://127.0.0.1:{port}"
        finally:
            server.terminate()


def median_millis(call: Callable[[Any], object], alias: str, seconds: float) -> float:
    cache, times, end = caches[alias], [], time.perf_counter() + seconds
    while (start := time.perf_counter()) < end:
        call(cache)
        times.append(time.perf_counter() - start)
    return 1000 * median(times)


def compare(name: str, call: Callable[[Any], object], warm_up: float, rounds: int) -> str:
    median_millis(call, "default", warm_up)
    median_millis(call, "redis", ROUND_SECONDS)
    pairs = [[median_millis(call, alias, ROUND_SECONDS) for alias in ("default", "redis")] for _ in range(rounds)]
    ours, theirs = map(median, zip(*pairs, strict=True))
    ratios = [first / second for first, second in pairs]
    spread = f"{min(ratios):.1f}\N{EN DASH}{max(ratios):.1f}"
    return f"| {name} | {ours:.3f} ms | {theirs:.3f} ms | {median(ratios):.1f} ({spread}) |"


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench/django", description=__doc__)
    parser.add_argument("--rounds", type=int, default=15)
    parser.add_argument("--warm-up", type=float, default=20, help="seconds for each call")
    options = parser.parse_args()
    with redis() as location:
        holdfast = {"BACKEND": "holdfast_client.django.cache.HoldfastCache", "OPTIONS": {"cache": "django-bench"}}
        peer = {"BACKEND": "django.core.cache.backends.redis.RedisCache", "LOCATION": location}
        settings.configure(CACHES={"default": holdfast, "redis": peer})
        for cache in caches.all():
            cache.set_many(VALUES, 3600)
        print("| call | Holdfast | Redis | ratio |\n|---|---|---|---|")
        for name, call in CALLS.items():
            print(compare(name, call, options.warm_up, options.rounds), flush=True)


main()
