"""Fills and drains a queue, and prints the messages per second: worker.py CLIENT NODES CONCURRENCY PREFETCH COUNT."""

import asyncio
import itertools
import sys
import threading
import time
import uuid

import pika
from holdfast_client import AsyncHoldfast, Holdfast

CLIENT, NODES = sys.argv[1], sys.argv[2].split(",")
CONCURRENCY, PREFETCH, COUNT = map(int, sys.argv[3:])
URLS = [f"http://{node}" for node in NODES]
QUEUE, BODY = uuid.uuid4().hex, bytes(100)
WARMUP = COUNT // 5

counter, times, finished = itertools.count(1), [], threading.Event()


def handle(_):
    number = next(counter)
    if number in (WARMUP, COUNT):
        times.append(time.monotonic())
    if number == COUNT:
        finished.set()


def drain_blocking():
    with Holdfast(URLS) as holdfast:
        queue = holdfast.queue(QUEUE)
        queue.create()
        queue.send_all([BODY] * COUNT)
        queue.worker(handle, concurrency=CONCURRENCY, prefetch=PREFETCH)
        finished.wait()


async def drain_asyncio():
    async def handle_async(message):
        handle(message)

    async with AsyncHoldfast(URLS) as holdfast:
        queue = holdfast.queue(QUEUE)
        await queue.create()
        await queue.send_all([BODY] * COUNT)
        await queue.worker(handle_async, concurrency=CONCURRENCY, prefetch=PREFETCH)
        await asyncio.to_thread(finished.wait)


def drain_pika():
    with pika.BlockingConnection(pika.URLParameters(f"amqp://{NODES[0]}")) as connection:
        channel = connection.channel()
        channel.queue_declare(QUEUE, durable=True, arguments={"x-queue-type": "quorum"})
        for _ in range(COUNT):
            channel.basic_publish("", QUEUE, BODY, pika.BasicProperties(delivery_mode=2))
        while channel.queue_declare(QUEUE, passive=True).method.message_count < COUNT:
            connection.sleep(0.1)
        channel.basic_qos(prefetch_count=CONCURRENCY + PREFETCH)
        for delivery, _, body in itertools.islice(channel.consume(QUEUE), COUNT):
            handle(body)
            channel.basic_ack(delivery.delivery_tag)


{"python": drain_blocking, "python-asyncio": lambda: asyncio.run(drain_asyncio()), "pika": drain_pika}[CLIENT]()
print((COUNT - WARMUP) / (times[1] - times[0]))
