"""Reads the entries of one cache from local copies, and obtains those copies."""

import logging
import unicodedata
from collections.abc import Sequence
from contextlib import ExitStack
from time import monotonic

from ._context import Context
from ._copy_admission import CopyAdmission
from ._copy_table import Copy, CopyTable, Moment
from ._entries import BATCH_MAX, MISSES, Entry, entry_of_item, stored_key, stored_keys
from ._errors import HoldfastError
from ._runtime import log, on_private_loop
from ._transport import Request, Route
from ._values import Json, segment

_SUSPENSION_SECONDS = 10


class CopyReader:
    """Its state belongs to the current process, so a forked child never sees the copies of its parent."""

    def __init__(self, context: Context, name: str) -> None:
        self._context, self._segment = context, segment(name)
        self._name = unicodedata.normalize("NFC", name)

    def get(self, key: str) -> Copy | None:
        """Returns a valid copy, without leaving the calling thread."""
        process, stored = self._context.process, stored_key(key)
        table = process.copy_lease.table()
        if not table or process.caches.deletions.affects(self._segment, (stored,)):
            return None
        return table.get((self._name, stored))

    def wants(self, key: str) -> bool:
        """Whether the entry should be read with `fetch`."""
        admission = self._admission
        return bool(self._table) and monotonic() >= admission.refused_until and admission.admits(stored_key(key))

    def record(self, key: str, entry: Entry | None) -> None:
        """Records a read that a node has answered."""
        self._admission.record_read(stored_key(key), entry.version if entry else 0)

    @on_private_loop
    async def fetch(self, keys: Sequence[str]) -> dict[str, Copy]:
        """Reads entries, and keeps those that the node allows. Keys that are not returned need a plain read."""
        if not (table := self._table):
            return {}
        process, stored = self._context.process, stored_keys(keys[:BATCH_MAX])
        distinct = tuple(dict.fromkeys(stored.values()))
        body = {"keys": distinct, "base64": True, "client": process.copy_lease.client, "lease": table.lease}
        path = f"caches/{self._segment}/entries/batch-get"
        request = Request("POST", path, body, route=Route(table.node), read_only=True, entries=distinct)
        found: dict[str, Copy]
        found, _ = await process.shared_reads.read((path, distinct), request, lambda: self._send(request, table))
        copies = {key: found[stored[key]] for key in stored if stored[key] in found}
        for key, copy in copies.items():
            self.record(key, copy.entry)
        return copies

    async def _send(self, request: Request, table: CopyTable) -> dict[str, Copy]:
        with ExitStack() as reads:
            markers = {key: reads.enter_context(table.reading((self._name, key))) for key in request.entries or ()}
            sent, found = Moment.now(), {}
            for item in await self._items(request):
                if item["status"] < 300 or item["code"] in MISSES:
                    key, millis = item["key"], item.get("copyMillis") or 0
                    entry = entry_of_item(self._context.config.serializer, item) if item["status"] < 300 else None
                    found[key] = Copy(entry, item.get("code") == "entry-absent", sent.plus(millis), self._admission)
                    if millis > 0:
                        table.keep((self._name, key), markers[key], found[key])
            return found

    async def _items(self, request: Request) -> list[Json]:
        try:
            return list((await self._context.process.caches.send(request)).json()["items"])
        except HoldfastError as error:
            if error.code != "client-copies-disabled":
                raise
            level = logging.DEBUG if self._admission.refused_until else logging.WARNING
            self._admission.refused_until = monotonic() + _SUSPENSION_SECONDS
            log.log(level, "the cache %s is read without local copies: %s", self._name, error)
            return []

    @property
    def _admission(self) -> CopyAdmission:
        return self._context.process.copy_lease.admissions[self._name]

    @property
    def _table(self) -> CopyTable | None:
        """The table for new copies, if its lease is valid."""
        table = self._context.process.copy_lease.table()
        return table if table and table.until.is_ahead() else None
