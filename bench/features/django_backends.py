"""The features through Django. The argument is "holdfast" for Holdfast's backends, or "peer" for the Redis cache."""

import functools
import os
import sys
import threading
import uuid
from contextlib import ExitStack

import django  # type: ignore[import-untyped]
from django.conf import settings  # type: ignore[import-untyped]
from django.core.cache import caches  # type: ignore[import-untyped]
from django.core.management import call_command  # type: ignore[import-untyped]
from django.tasks import task  # type: ignore[import-untyped]
from trials import ENTRY, TEXT, WAIT_SECONDS, Operation, concurrently, expect, items, serve

IS_PEER = sys.argv[1] == "peer"
HOLDFAST = {"BACKEND": "holdfast_client.django.cache.HoldfastCache"}
REDIS = {"BACKEND": "django.core.cache.backends.redis.RedisCache", "LOCATION": os.environ.get("REDIS_URL")}
COPYING = {**HOLDFAST, "OPTIONS": {"cache": "django-copies", "local_copies": True}}

settings.configure(
    INSTALLED_APPS=["holdfast_client.django"],
    CACHES={"default": REDIS, "copies": REDIS} if IS_PEER else {"default": HOLDFAST, "copies": COPYING},
    TASKS={"default": {"BACKEND": "holdfast_client.django.tasks.HoldfastBackend"}},
)
django.setup()
started = threading.Semaphore(0)


@task  # type: ignore[untyped-decorator]
def report_start(text: str) -> None:
    started.release()


@functools.cache
def start_worker() -> None:
    threading.Thread(target=lambda: call_command("holdfast_worker", verbosity=0), daemon=True).start()


def run_task(text: str) -> None:
    report_start.enqueue(text)
    if not started.acquire(timeout=WAIT_SECONDS):
        raise TimeoutError("the task did not start")


def rows(feature: str, size: int, stack: ExitStack) -> Operation | None:
    cache = caches["copies" if feature.startswith("copied") else "default"]
    text, values = TEXT[:size], items("item.", size)

    def lock_and_unlock(caller: int) -> None:
        with cache.lock(f"lock/{caller}"):
            pass

    def write_and_clear() -> None:
        cache.set_many(values)
        cache.clear()

    match feature:
        case "lock" if not IS_PEER:
            return concurrently(size, stack, lock_and_unlock)
        case "message" if not IS_PEER:
            start_worker()
            return lambda: run_task(text)
        case "hit" | "copied-hit":
            cache.set("key", text)
            return lambda: expect(size, cache.get("key"))
        case "write":
            return lambda: cache.set("key", text)
        case "copied-write":
            return lambda: cache.set("key", ENTRY)
        case "load":
            return lambda: cache.get_or_set(uuid.uuid4().hex, lambda: text)
        case "counter":
            cache.set("counter", 0)
            return concurrently(size, stack, lambda _: cache.incr("counter"))
        case "read-many":
            cache.set_many(values)
            return lambda: expect(size, cache.get_many(values))
        case "write-many":
            return lambda: cache.set_many(values)
        case "clear":
            return write_and_clear
    return None


serve(rows)
