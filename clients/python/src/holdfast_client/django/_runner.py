"""Runs the tasks that a worker receives."""

import os
import socket
import uuid
from collections.abc import Callable
from dataclasses import replace

from django.db import close_old_connections
from django.tasks import Task, TaskContext
from django.tasks.signals import task_finished, task_started
from django.utils.json import normalize_json

from .. import HoldfastError, Message, RetryLaterError, UnprocessableError
from .._errors import OUTAGES
from .._runtime import log
from .._values import encode
from ._records import Record, now
from .tasks import HoldfastBackend

_RETRY_SECONDS = 1
_FULL_STATUSES = (429, 507)


class TaskRunner:
    """Records the start of a task, calls it, and records its outcome. Only then is the message acknowledged."""

    def __init__(self, backend: HoldfastBackend) -> None:
        self.running: set[int] = set()
        """Identifies the messages that are being handled."""
        self._backend, self._store = backend, backend.store
        self._worker_id = f"{os.getpid()}@{socket.gethostname()}:{uuid.uuid4().hex[:8]}"

    def handle(self, message: Message) -> None:
        try:
            sent = Record.parse(message.json())
        except (AttributeError, TypeError, ValueError) as error:
            raise UnprocessableError("the message is not a task; send other messages to another queue") from error
        self.running.add(id(message))
        close_old_connections()
        try:
            self._run(message, sent)
        finally:
            self.running.discard(id(message))
            close_old_connections()

    def _run(self, message: Message, sent: Record) -> None:
        try:
            task = sent.task(self._backend.alias)
        except Exception:
            # Another worker may know the task. If none does, the record must lead to the dead letter.
            if self._update(message, sent, lambda record: replace(record, status="READY")):
                raise
            return
        if not (started := self._update(message, sent, self._start)):
            return
        task_started.send_robust(type(self._backend), task_result=started.result(task))
        try:
            outcome = replace(started, status="SUCCESSFUL", return_value=_call(task, started), finished_at=now())
        except BaseException as error:
            self._finish(message, task, started.failed(error))  # Django's receiver logs the current exception
            return
        try:
            self._finish(message, task, outcome)
        except HoldfastError as error:
            if error.status != 413:
                raise
            error.add_note("The result of the task is too large. Store it elsewhere, and return its id.")
            self._finish(message, task, started.failed(error))

    def _start(self, record: Record) -> Record:
        time, workers = now(), [*record.worker_ids, self._worker_id]
        first = record.started_at or time
        return replace(record, status="RUNNING", started_at=first, last_attempted_at=time, worker_ids=workers)

    def _finish(self, message: Message, task: Task, outcome: Record) -> None:
        if self._update(message, outcome, lambda _: outcome):
            task_finished.send_robust(type(self._backend), task_result=outcome.result(task))

    def _update(self, message: Message, fallback: Record, change: Callable[[Record], Record]) -> Record | None:
        """Changes the stored record, or `fallback` if there is none. Returns None if the task has already finished.

        Waits through an outage or a full cache for as long as the delivery lasts, so that the task is not repeated.
        """
        changed = None
        while True:
            try:
                entry = self._store.read(fallback.id)
                record = Record.parse(entry.json()) if entry else fallback
                if changed and entry and (record.fence, record.status) == (changed.fence, changed.status):
                    return changed  # only the response to the write was lost
                if entry and record.finished:
                    return None
                if record.fence > message.fence:
                    log.warning("leaving the task %s to the worker that has received it since", record.id)
                    raise RetryLaterError(0)
                changed = replace(change(record), message_id=message.id, fence=message.fence)
                if self._store.write(changed, entry):
                    return changed
            except HoldfastError as error:
                if not (isinstance(error, OUTAGES) or error.status in _FULL_STATUSES):
                    raise
                log.warning("cannot record the progress of the task %s: %s", fallback.id, error)
                if message.cancelled.wait(_RETRY_SECONDS):
                    raise


def _call(task: Task, record: Record) -> object:
    result = record.result(task)
    context = [TaskContext(task_result=result)] if task.takes_context else []
    value = normalize_json(task.call(*context, *result.args, **result.kwargs))
    encode([value])  # a value such as NaN must fail the task, and not the writing of its record
    return value
