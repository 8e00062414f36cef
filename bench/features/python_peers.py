"""The same jobs through redis-py and pika."""

import os
import uuid
from contextlib import ExitStack

import pika  # type: ignore[import-untyped]
import redis  # type: ignore[import-not-found]
from trials import ENTRY, ITEM, TEXT, Operation, concurrently, expect, items, serve

PERSISTENT = pika.BasicProperties(delivery_mode=2)


def rabbitmq_rows(feature: str, size: int, stack: ExitStack) -> Operation:
    channel = stack.enter_context(pika.BlockingConnection(pika.URLParameters(os.environ["RABBITMQ_URL"]))).channel()
    if feature == "topic":
        channel.confirm_delivery()
        return lambda: channel.basic_publish("amq.topic", f"topic-{size}.created", ENTRY, PERSISTENT)
    queue, bodies = f"python-{feature}-{size}", [TEXT[:size]] if feature == "message" else [ITEM] * size
    channel.queue_declare(queue, durable=True, arguments={"x-queue-type": "quorum"})
    channel.basic_qos(prefetch_count=100)
    deliveries = channel.consume(queue)

    def send_and_receive() -> None:
        for body in bodies:
            channel.basic_publish("", queue, body, PERSISTENT)
        for _ in bodies:
            channel.basic_ack(next(deliveries)[0].delivery_tag)

    return send_and_receive


def rows(feature: str, size: int, stack: ExitStack) -> Operation | None:
    if feature in ("message", "messages", "topic"):
        return rabbitmq_rows(feature, size, stack)
    client = stack.enter_context(redis.from_url(os.environ["REDIS_URL"], decode_responses=True))
    text, values = TEXT[:size], items("item.", size)

    def lock_and_unlock(caller: int) -> None:
        with client.lock(f"lock/{caller}", timeout=30):
            pass

    client.flushdb()
    match feature:
        case "lock":
            return concurrently(size, stack, lock_and_unlock)
        case "hit" | "copied-hit":
            client.set("key", text)
            return lambda: expect(size, client.get("key"))
        case "write":
            return lambda: client.set("key", text)
        case "copied-write":
            return lambda: client.set("key", ENTRY)
        case "load":
            return lambda: client.get(key := uuid.uuid4().hex) or client.set(key, text)
        case "counter":
            return concurrently(size, stack, lambda _: client.incr("key"))
        case "read-many":
            client.mset(values)
            return lambda: expect(size, client.mget(values))
        case "write-many":
            return lambda: client.mset(values)
        case "clear":
            return lambda: client.mset(values) and client.unlink(*client.keys("item.*"))
    return None


serve(rows)
