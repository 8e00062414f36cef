"""Maintains the lease under which a process keeps copies of cache entries, for as long as it reads any."""

import asyncio
import atexit
import logging
import os
import re
import socket
from collections import defaultdict
from contextlib import suppress
from time import monotonic

from ._copy_admission import CopyAdmission
from ._copy_table import CopyTable, Moment
from ._errors import OUTAGES, ConfigurationError, HoldfastError, from_problem
from ._http import Response
from ._runtime import block, log, private_loop, spawn
from ._session import RETRY_SECONDS
from ._transport import Lane, Request, Route, Transport
from ._values import Json, segment

_IDLE_SECONDS = 60
_POLL_SECONDS = 0.5
_REQUEST_SECONDS = 3
_CLOSE_SECONDS = 1
_REFUSAL_SECONDS = 10


class CopyLease:
    """Polls on the private loop, so neither a busy event loop nor a blocked greenlet delays a confirmation."""

    def __init__(self, transport: Transport) -> None:
        self.pid = os.getpid()
        name = f"{self.pid}@{socket.gethostname()}:{transport.config.session_name}"
        self.client = re.sub(r"[^\w.@:-]", "_", name, flags=re.ASCII)[:128]
        self.admissions: defaultdict[str, CopyAdmission] = defaultdict(CopyAdmission)
        self._transport, self._path = transport, f"cache-clients/{segment(self.client)}/leases"
        self._table: CopyTable | None = None
        self._task: asyncio.Task[None] | None = None
        self._used = self._closed = False
        self._logged_code = ""

    def table(self) -> CopyTable | None:
        """Returns the copies. If there is no lease, requests one and returns None. Safe on any thread."""
        self._used = True
        if not (self._task or self._closed):
            private_loop().call_soon_threadsafe(self._start)
        return self._table

    async def close(self) -> None:
        if self._task and not self._closed:
            self._task.cancel()
        self._closed = True
        if self._task:
            await asyncio.wait([self._task])

    def _start(self) -> None:
        if not (self._task or self._closed):
            _running.add(self)
            self._task = spawn(self._maintain())
            self._task.add_done_callback(self._on_ended)

    def _on_ended(self, task: asyncio.Task[None]) -> None:
        _running.discard(self)
        self._task = None

    async def _maintain(self) -> None:
        """Pauses after a failure, which keeps readers from requesting the next lease too early."""
        try:
            await self._hold()
        except HoldfastError as error:
            temporary = isinstance(error, OUTAGES) and not isinstance(error, ConfigurationError)
            if temporary or error.code == "cache-lease-gone":
                await asyncio.sleep(RETRY_SECONDS)
                return
            level = logging.DEBUG if error.code == self._logged_code else logging.WARNING
            self._logged_code = error.code
            log.log(level, "caches are read without local copies, because no lease was granted: %s", error)
            await asyncio.sleep(error.retry_after if isinstance(error, _RefusedError) else _REFUSAL_SECONDS)

    async def _hold(self) -> None:
        sent = Moment.now()
        response = await self._post(self._path, {})
        opened, node = response.json(), response.headers["holdfast-node"]
        table = CopyTable(opened["lease"], node, sent.plus(opened["leaseMillis"]), self._transport.config.copy_bytes)
        self._table, path = table, f"{self._path}/{segment(table.lease)}"
        try:
            await self._poll_while_used(table, f"{path}/poll")
        finally:
            self._table = None
            table.close()
            with suppress(HoldfastError):  # it expires
                request = Request("DELETE", path, timeout=_CLOSE_SECONDS, route=Route(node), lane=Lane.POLL)
                await self._transport.send(request)

    async def _poll_while_used(self, table: CopyTable, path: str) -> None:
        confirmed, used_at = 0, monotonic()
        while monotonic() - used_at < _IDLE_SECONDS:
            sent = Moment.now()
            renewal = (await self._post(path, {"confirmed": confirmed}, table.node, _POLL_SECONDS)).json()
            for invalidation in renewal["invalidations"]:
                if key := invalidation.get("key"):
                    table.invalidate((invalidation["cache"], key))
                else:
                    table.invalidate_cache(invalidation["cache"])
                confirmed = invalidation["sequence"]
            table.until, self._logged_code = sent.plus(renewal["leaseMillis"]), ""
            if self._used:
                self._used, used_at = False, monotonic()

    async def _post(self, path: str, body: Json, node: str | None = None, wait: float = 0) -> Response:
        request = Request("POST", path, body, wait=wait, timeout=_REQUEST_SECONDS, route=Route(node), lane=Lane.POLL)
        request.read_only, request.accept = True, ("cache-lease-refused",)
        response = await self._transport.send(request)
        if response.status >= 300:
            raise _RefusedError(response)
        return response


class _RefusedError(HoldfastError):
    def __init__(self, response: Response) -> None:
        super().__init__(str(problem := from_problem(response.status, response.json())), problem.code)
        self.retry_after = int(response.headers.get("retry-after", _REFUSAL_SECONDS))


_running: set[CopyLease] = set()


@atexit.register
def _close_leases() -> None:
    """Spares writers the wait for their expiry. A forked child leaves those of its parent open."""
    for lease in _running.copy():
        if lease.pid == os.getpid():
            block(lease.close())
