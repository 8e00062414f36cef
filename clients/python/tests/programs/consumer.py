"""Consumes with a handler that ends with the standard input: consumer.py QUEUE blocking|limited|main|gather|task."""

import asyncio
import logging
import sys

from holdfast_client import AsyncHoldfast, Holdfast, Message, _signals

name, mode = sys.argv[1:]
logging.basicConfig(stream=sys.stdout, format="%(message)s")
_signals._EXIT_SECONDS = 120 if mode == "gather" else 0


def handle(message: Message) -> None:
    print("started")
    if mode == "limited":
        message.cancelled.wait()
    else:
        sys.stdin.read()


async def main() -> None:
    async with AsyncHoldfast(request_timeout=120) as client:
        consuming = client.queue(name).consume(lambda message: asyncio.to_thread(handle, message))
        if mode == "main":
            await consuming
        else:
            await asyncio.gather(consuming, asyncio.sleep(600 if mode == "task" else 0))


if mode in ("blocking", "limited"):
    with Holdfast(request_timeout=120) as holdfast:
        holdfast.queue(name).consume(handle, shutdown_timeout=0 if mode == "limited" else None)
else:
    asyncio.run(main())
