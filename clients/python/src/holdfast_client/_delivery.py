"""A delivery of a message, and the extensions that keep it hidden until its handler has ended."""

import asyncio
import base64
import math
import threading
from collections.abc import Mapping
from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from itertools import groupby
from time import monotonic
from typing import Literal, Self

from ._callbacks import Callback, InterruptedCallbackError
from ._context import Context
from ._errors import HoldfastError, RetryLaterError, UnprocessableError
from ._heartbeat import HeartbeatChannel
from ._runtime import log, private_loop, wait_for
from ._session import RETRY_SECONDS
from ._threads import Cancellation, Wakeup, start_native_thread
from ._transport import Lane, Request, Transport
from ._values import Content, Json, decoded_by, members, segment

BATCH_MAX = 100
_SLOW_HANDLER_VISIBILITIES = 10


@dataclass(frozen=True)
class Message(Content):
    """A delivery of a message. A pickled copy does not learn of a later cancellation."""

    id: str
    attempt: int
    fence: int
    """A fencing token that increases with each delivery in the message's group."""
    group: str | None
    attributes: Mapping[str, str]
    cancelled: threading.Event = field(default_factory=threading.Event, repr=False, compare=False)
    """Set when the handler should stop: the delivery is ending, or the time to handle it or to close has run out."""

    def __getstate__(self) -> Json:
        return {**vars(self), "cancelled": self.cancelled.is_set()}

    def __setstate__(self, state: Json) -> None:
        vars(self).update(state, cancelled=threading.Event())
        if state["cancelled"]:
            self.cancelled.set()

    def __copy__(self) -> Self:
        copy = object.__new__(type(self))
        vars(copy).update(vars(self))
        return copy


class Delivery:
    """Runs the handler for one message. `confirm`, `end`, `check` and `cancel` are safe on any thread."""

    def __init__(self, context: Context, queue: str, row: Json, requested: float) -> None:
        message = Message(
            data=base64.b64decode(row["body"]),
            content_type=row.get("contentType") or "",
            id=row["id"],
            attempt=row["attempt"],
            fence=int(row["fence"]),
            group=row.get("group") or None,
            attributes=row.get("attributes") or {},
            cancelled=Cancellation(),
        )
        self.message = decoded_by(context.config.serializer, message)
        self.queue = queue
        self.receipt: str = row["receipt"]
        self.visibility: float = row["visibilityMillis"] / 1000
        self.extension_due = requested + self.visibility / 3
        self.extendable = True
        self._context = context
        self._confirmed = requested
        self._verified = asyncio.Event()
        self._handling: asyncio.Task[object] | None = None
        self._started, self._timeout = math.inf, math.inf
        self._timed_out = self._reported_slow = False

    def __str__(self) -> str:
        return f"message {self.message.id} of {self.queue}"

    @property
    def _deadline(self) -> float:
        return self._confirmed + self.visibility * 0.8

    @property
    def handling(self) -> bool:
        return self._handling is not None

    async def report_start(self) -> None:
        """Makes the expiry of this prefetched delivery count as a failure. If that fails, no handler may start."""
        path, body = f"{self.queue}/receipts/{segment(self.receipt)}", members(visibility=self.visibility)
        request = Request("PATCH", path, body, headers={"Prefer": "start"}, lane=Lane.FOLLOW_UP)
        try:
            await self._context.json(request)
            self.confirm(max(request.sent, self._confirmed))
        except HoldfastError as error:
            self.cancel(f"its start was not confirmed: {error}")

    async def verify(self) -> bool:
        """Returns whether a handler may start. After a long poll or a late response, only an extension shows that."""
        if monotonic() >= self._confirmed + self.visibility / 3:
            await wait_for(self._verified, self._context.config.timeout)
        return not self.message.cancelled.is_set() and monotonic() < self._deadline

    async def process(self, handler: Callback[Message], scope: AbstractContextManager[object], timeout: float) -> bool:
        """Returns True if the message is to be acknowledged, and otherwise settles it."""
        self._handling, self._started, self._timeout = asyncio.current_task(), monotonic(), timeout
        self._watch()
        failure = None
        try:
            await handler.run(self.message, scope)
        except GeneratorExit:
            raise
        except BaseException as error:
            failure = error
        self._timer.cancel()
        self._handling = None
        if self._timed_out:
            await self.settle("fail", reason="the handler timed out")
        elif self.message.cancelled.is_set() or isinstance(failure, InterruptedCallbackError):
            await self.settle("release")  # the handler may have returned early
        elif isinstance(failure, RetryLaterError):
            await self.settle("fail", delay=failure.delay)
        elif failure is not None:
            log.warning("the handler failed on %s", self, exc_info=failure)
            action = "dead" if isinstance(failure, UnprocessableError) else "fail"
            await self.settle(action, reason=repr(failure).encode(errors="backslashreplace").decode()[:255])
        else:
            return True
        return False

    async def settle(self, action: str, **options: object) -> None:
        self.extendable = False
        path = f"{self.queue}/receipts/{segment(self.receipt)}"
        request = (
            Request("DELETE", path) if action == "ack" else Request("POST", f"{path}/{action}", members(**options))
        )
        request.lane, request.outlives_client = Lane.FOLLOW_UP, True
        try:
            await self._context.json(request)
        except HoldfastError as error:
            log.warning("%s may be redelivered: %s", self, error)

    def confirm(self, sent: float) -> None:
        self._confirmed, self.extension_due = sent, sent + self.visibility / 3
        if not self._handling:
            private_loop().call_soon_threadsafe(self._verified.set)

    def end(self) -> None:
        self.extendable = False
        self.cancel("its delivery has ended")

    def check(self) -> None:
        """Cancels a running handler whose time has run out."""
        if not self._handling:
            return
        running = monotonic() - self._started
        if running >= self._timeout:
            self._timed_out, self.extendable = True, False
            self.cancel("it has exceeded handler_timeout")
        elif monotonic() >= self._deadline:
            self.cancel("no node extended its visibility timeout in time")
        elif running > _SLOW_HANDLER_VISIBILITIES * self.visibility and self._timeout == math.inf:
            if not self._reported_slow:
                log.warning("the handler of %s has run for %.0f s; check that it is not blocked", self, running)
            self._reported_slow = True

    def cancel(self, reason: str) -> None:
        finished = self._started < math.inf and not self._handling
        if not finished and not self.message.cancelled.is_set():
            self.message.cancelled.set()
            private_loop().call_soon_threadsafe(self._interrupt, reason)

    def _interrupt(self, reason: str) -> None:
        self._verified.set()
        action = "cancelled the handler of" if self._started < math.inf else "skipped"
        log.warning("%s %s, because %s", action, self, reason)
        if self._handling:
            self._handling.cancel()

    def _watch(self) -> None:
        """Enforces the deadlines even while the extender waits for a node."""
        self._timer = private_loop().call_at(min(self._deadline, self._started + self._timeout), self._on_timer)

    def _on_timer(self) -> None:
        self.check()
        if not self.message.cancelled.is_set():
            self._watch()


async def settle_all(context: Context, action: Literal["acks", "releases"], deliveries: list[Delivery]) -> None:
    """Settles up to one batch. After a subscription was renewed, its deliveries belong to several queues."""
    for queue, group in groupby(deliveries, key=lambda delivery: delivery.queue):
        receipts = [delivery.receipt for delivery in group]
        deadline = monotonic() + context.config.timeout
        try:
            while receipts := await _settle_once(context, queue, action, receipts):
                if monotonic() >= deadline:
                    raise HoldfastError("their shard is unavailable", "unavailable")
                await asyncio.sleep(RETRY_SECONDS)
        except HoldfastError as error:
            log.warning("%d messages of %s may be redelivered after a timeout: %s", len(receipts), queue, error)


async def _settle_once(context: Context, queue: str, action: str, receipts: list[str]) -> list[str]:
    """Returns the receipts to send again."""
    body = {action: receipts if action == "acks" else [{"receipt": receipt} for receipt in receipts]}
    request = Request("POST", f"{queue}/settle", body, lane=Lane.FOLLOW_UP, outlives_client=True)
    outcomes = [result["outcome"] for result in (await context.json(request))["outcomes"]]
    if action == "acks" and (stale := outcomes.count("stale")):
        log.warning("%d messages of %s may be redelivered, because their deliveries had ended", stale, queue)
    return [each for each, outcome in zip(receipts, outcomes, strict=True) if outcome in ("unavailable", "unknown")]


class VisibilityExtender:
    """Extends the deliveries of one worker in batches, from its own thread."""

    def __init__(self, transport: Transport) -> None:
        self._channel = HeartbeatChannel(transport)
        self._deliveries: set[Delivery] = set()
        self._wakeup = Wakeup()
        self._wakes_at = math.inf
        self._closed = False
        start_native_thread("holdfast-extender", self._run)

    def add(self, delivery: Delivery) -> None:
        self._deliveries.add(delivery)
        if delivery.extension_due < self._wakes_at:
            self._wakeup.notify()

    def remove(self, *deliveries: Delivery) -> None:
        self._deliveries.difference_update(deliveries)
        if self._closed:
            self._wakeup.notify()

    def close(self) -> None:
        """Lets the thread end after the last handler."""
        self._closed = True
        self._wakeup.notify()

    def _run(self) -> None:
        while not self._closed or self._deliveries:
            self._extend_or_wait()
        self._channel.close()

    def _extend_or_wait(self) -> None:
        self._wakes_at = math.inf  # before the copy, so that no addition is missed
        deliveries = self._deliveries.copy()
        for delivery in deliveries:
            delivery.check()
        pending = sorted((each for each in deliveries if each.extendable), key=lambda each: each.extension_due)
        self._wakes_at, now = pending[0].extension_due if pending else math.inf, monotonic()
        if now < self._wakes_at:
            self._wakeup.wait(self._wakes_at - now)
        else:
            self._channel.run(self._extend_all([it for it in pending if it.extension_due < now + it.visibility / 6]))

    async def _extend_all(self, deliveries: list[Delivery]) -> None:
        """Sends all batches at once. Each has one shard, because a response waits for all shards of its request."""
        shards: dict[tuple[str, str], list[Delivery]] = {}
        for delivery in deliveries:
            shards.setdefault((delivery.queue, delivery.message.id.rpartition("-")[0]), []).append(delivery)
        batches = [each[at : at + BATCH_MAX] for each in shards.values() for at in range(0, len(each), BATCH_MAX)]
        await asyncio.gather(*map(self._extend, batches))

    async def _extend(self, batch: list[Delivery]) -> None:
        queue, visibility, sent = batch[0].queue, batch[0].visibility, monotonic()
        body = {"extends": [members(receipt=each.receipt, visibility=each.visibility) for each in batch]}
        for delivery in batch:
            delivery.extension_due = sent + min(visibility / 10, 1)
        try:
            request = Request("POST", f"{queue}/settle", body)
            response, sent = await self._channel.overlap(request, visibility / 15, max(visibility / 3, 0.5))
            for delivery, result in zip(batch, response["outcomes"], strict=True):
                if result["outcome"] == "done":
                    delivery.confirm(sent)
                elif result["outcome"] == "stale":
                    delivery.end()
        except Exception as error:
            log.warning("cannot keep the messages of %s hidden: %s", queue, error)
            if isinstance(error, HoldfastError) and error.code == "queue-unknown":
                for delivery in batch:  # no other worker can get them, so their handlers may finish
                    delivery.confirm(sent)
