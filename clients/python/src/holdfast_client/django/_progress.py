"""Records the progress of a task during one delivery of its message."""

from collections.abc import Callable
from dataclasses import replace

from .. import HoldfastError, Message, RetryLaterError
from .._errors import OUTAGES
from .._runtime import log
from ._records import VERSION_FIELD, Record
from ._store import TaskStore

_RETRY_SECONDS = 1
_FULL_STATUSES = (429, 507)


class Progress:
    """Remembers the version of the record, so that it reads the record only if a write is not confirmed."""

    def __init__(self, store: TaskStore, message: Message) -> None:
        self._store, self._message = store, message
        version = message.json().get(VERSION_FIELD) if message.attempt == 1 else None
        self._version = int(version) if version else None

    def update(self, known: Record, change: Callable[[Record], Record]) -> Record | None:
        """Changes the stored record, or `known` if there is none. Returns None if the task has already succeeded.

        Waits through an outage or a full cache for as long as the delivery lasts, so that the task is not repeated.
        """
        changed = None
        if self._version:
            changed = self._signed(change(known))
            self._version = self._store.try_write(changed, self._version)
        while not self._version:
            try:
                entry = self._store.read(known.id)
                record = Record.parse(entry.json()) if entry else known
                if changed and entry and (record.fence, record.status) == (changed.fence, changed.status):
                    return changed  # only the response to the write was lost
                if entry and record.status == "SUCCESSFUL":
                    return None
                if record.fence > self._message.fence:
                    log.warning("leaving the task %s to the worker that has received it since", record.id)
                    raise RetryLaterError(0)
                changed = self._signed(change(record))
                self._version = self._store.write(changed, entry.version if entry else None)
            except HoldfastError as error:
                if not (isinstance(error, OUTAGES) or error.status in _FULL_STATUSES):
                    raise
                log.warning("cannot record the progress of the task %s: %s", known.id, error)
                if self._message.cancelled.wait(_RETRY_SECONDS):
                    raise
        return changed

    def _signed(self, record: Record) -> Record:
        return replace(record, message_id=self._message.id, fence=self._message.fence)
