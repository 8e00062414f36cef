"""The features through the blocking Python client."""

import threading
import uuid
from contextlib import ExitStack

from holdfast_client import Cache, Holdfast
from trials import ENTRY, ITEM, TEXT, WAIT_SECONDS, Operation, concurrently, expect, items, serve


def hit(cache: Cache, size: int) -> Operation:
    return lambda: expect(size, entry.value if (entry := cache.get("key")) else "")


def handling(holdfast: Holdfast, name: str, bodies: list[str]) -> Operation:
    queue, handled = holdfast.queue(name), threading.Semaphore(0)
    queue.create()
    is_single = len(bodies) == 1
    queue.worker(lambda _: handled.release(), prefetch=0 if is_single else 100)

    def send_and_await() -> None:
        if is_single:
            queue.send(bodies[0])
        else:
            queue.send_all(bodies)
        if not all(handled.acquire(timeout=WAIT_SECONDS) for _ in bodies):
            raise TimeoutError("a message did not arrive")

    return send_and_await


def rows(feature: str, size: int, stack: ExitStack) -> Operation | None:
    holdfast = stack.enter_context(Holdfast())
    name, text, values = f"{feature}-{size}", TEXT[:size], items("", size)
    cache, copies = holdfast.cache(name), holdfast.cache("copied").with_local_copies()
    match feature:
        case "lock":
            return concurrently(size, stack, lambda caller: holdfast.lock(f"{name}/{caller}").release())
        case "contended":
            return concurrently(size, stack, lambda _: holdfast.lock(name).release())
        case "semaphore":
            return concurrently(size, stack, lambda _: holdfast.semaphore(name).acquire().release())
        case "election":
            return lambda: holdfast.election(name).campaign(text).release()
        case "members":
            return lambda: expect(size, holdfast.group(name).members())
        case "message":
            return handling(holdfast, f"python-{name}", [text])
        case "messages":
            return handling(holdfast, f"python-{name}", [ITEM] * size)
        case "topic":
            return lambda: holdfast.topic(name).publish(ENTRY)
        case "schedules":
            return lambda: expect(size, holdfast.queue(name).schedules())
        case "hit":
            return hit(cache, size)
        case "copied-hit":
            copies.set("key", text)
            return hit(copies, size)
        case "write":
            return lambda: cache.set("key", text)
        case "copied-write":
            return lambda: copies.set("key", ENTRY)
        case "load":
            return lambda: cache.get_or_load(uuid.uuid4().hex, lambda: text)
        case "counter":
            return concurrently(size, stack, lambda _: cache.increment("key"))
        case "read-many":
            return lambda: expect(size, cache.get_many(values))
        case "write-many":
            return lambda: cache.set_many(values)
        case "clear":
            doomed = items("item.", size)

            def write_and_clear() -> None:
                cache.set_many(doomed)
                cache.delete_prefix("item.")

            return write_and_clear
    return None


serve(rows)
