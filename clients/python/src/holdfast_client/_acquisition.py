"""Acquires locks, permits and leadership, and undoes the attempts that their callers abandon."""

import asyncio
import math
from collections.abc import Collection
from contextlib import suppress
from time import monotonic

from ._context import Process
from ._errors import OUTAGES, BusyError, ConfigurationError, HoldfastError, UnavailableError, closed_error
from ._runtime import log, spawn, wait_for
from ._session import LOCK, RETRY_SECONDS, Claim, Primitive
from ._transport import Lane, Request
from ._values import Duration, Json, members, seconds_or_unlimited, segment

_WAIT_MAX_SECONDS = 600
_CLAIM_SECONDS = 10
_GRACE_SECONDS = 2
_REPEATED = ("session-gone", "wait-timeout", "grant-unclaimed", "ticket-unknown")


async def acquire(process: Process, primitive: Primitive, name: str, wait: Duration | None, options: Json) -> Claim:
    segment(name)
    limit = seconds_or_unlimited("wait", wait)
    deadline = monotonic() + limit
    outage = None
    with suppress(TimeoutError):
        async with asyncio.timeout(limit + _GRACE_SECONDS if 0 < limit < math.inf else None):
            while True:
                try:
                    claim = Claim(await process.session(), primitive, name)
                    if await _Attempt(process, claim, deadline, options).run():
                        return claim
                except OUTAGES as error:
                    if isinstance(error, ConfigurationError) or monotonic() >= deadline:
                        raise
                    log.warning("waiting for the cluster: %s", outage := error)
                    await asyncio.sleep(RETRY_SECONDS)
                except HoldfastError as error:
                    if error.code not in _REPEATED or (isinstance(error, BusyError) and monotonic() >= deadline):
                        raise
    raise UnavailableError(f"the cluster did not respond within the wait for {name}", "unavailable") from outage


class _Attempt:
    def __init__(self, process: Process, claim: Claim, deadline: float, options: Json) -> None:
        self._process, self._claim, self._deadline = process, claim, deadline
        self._session = claim.session
        self._ticket = ""
        body = {**options, "session": claim.session.id, claim.primitive.owner: claim.owner}
        if (wait := min(deadline - monotonic(), _WAIT_MAX_SECONDS)) > 0:
            body |= members(wait=wait, claim=_CLAIM_SECONDS)
        self._request = Request(
            "POST", f"{claim.path}/{claim.primitive.acquire}", body, query={"poll": "0s"}, lane=Lane.ACQUISITION
        )

    async def run(self) -> bool:
        """Returns False if the session or the grant was lost before the caller could get it."""
        claim = self._claim
        try:
            await self._send(self._request)
            with self._session.waiting(claim) as waiters:
                while not claim.token and claim.check():
                    await self._await_change(waiters)
                    if self._process.refuses_grants:
                        raise closed_error()
                    if claim.check():
                        await self._read_ticket()
        except BaseException as error:
            claim.forget()
            rejected = isinstance(error, HoldfastError) and not self._ticket and not self._request.uncertain
            if self._request.sent and not rejected and not isinstance(error, GeneratorExit):
                spawn(self._withdraw())
            raise
        # An expired lease is reported to the caller, because another attempt might fare no better.
        return bool(claim.token) and (claim.check() or monotonic() >= claim.lease_end)

    async def _await_change(self, waiters: Collection[Claim]) -> None:
        """Returns when the ticket must be read. Normally, the feed announces that.

        The oldest waiter does not rely on it. If the feed stalls, all tickets are read in time to claim their grants.
        """
        claim, due = self._claim, monotonic() + _CLAIM_SECONDS / 2
        while not claim.changed.is_set():
            until = due if next(iter(waiters)) is claim else max(due, self._session.feed_deadline)
            if (remaining := min(until, self._deadline) - monotonic()) <= 0:
                break
            await wait_for(claim.changed, remaining)
        claim.changed.clear()

    async def _read_ticket(self) -> None:
        try:
            async with self._session.ticket_reads:
                await self._send(Request("GET", self._ticket, query={"wait": "0s"}, lane=Lane.FOLLOW_UP))
        except UnavailableError as error:  # the ticket keeps its position
            if isinstance(error, ConfigurationError) or monotonic() >= self._deadline:
                raise
            self._claim.changed.set()
            await asyncio.sleep(RETRY_SECONDS)
            return
        if not self._claim.token and monotonic() >= self._deadline:
            raise BusyError(f"{self._claim.name} was still held by others when the wait ended", "wait-timeout", 409)

    async def _send(self, request: Request) -> None:
        response = await self._session.send(request)
        self._adopt(response)
        if self._claim.token and response.get("leaseMillis"):
            self._claim.lease_until(request.sent + response["leaseMillis"] / 1000)

    def _adopt(self, response: Json) -> None:
        claim = self._claim
        if response["state"] == "WAITING":
            parent = "" if claim.primitive is LOCK else f"{claim.path}/"
            self._ticket = f"{parent}tickets/{response['ticket']}"
        else:
            claim.token = response[claim.primitive.token]

    async def _withdraw(self) -> None:
        """Repeats the request to learn its outcome, and undoes that."""
        claim, session = self._claim, self._session
        if not session.alive:
            return
        with suppress(HoldfastError):
            if not self._ticket:
                self._adopt(await session.deliver(self._request))
            if self._ticket:
                await session.deliver(Request("DELETE", self._ticket, query={"session": session.id}))
                return
        with suppress(HoldfastError):  # a grant can outlast its ticket
            claim.token = claim.token or (await claim.read_holders()).get(claim.owner, "")
        if claim.token:
            await claim.release()
