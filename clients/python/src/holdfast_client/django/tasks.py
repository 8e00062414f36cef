"""A backend for the tasks of Django 6."""

import re
import time
import uuid
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from django.core import checks
from django.core.exceptions import ImproperlyConfigured
from django.tasks import Task, TaskResult
from django.tasks.backends.base import BaseTaskBackend
from django.tasks.exceptions import InvalidTask, TaskResultDoesNotExist
from django.tasks.signals import task_enqueued

from .. import HoldfastError
from ._options import LIFETIME_MAX, shared
from ._records import Record, as_json, now
from ._retries import Retries, retry
from ._schedules import Declaration, declarations
from ._store import TaskStore

__all__ = ["HoldfastBackend", "TaskAbandonedError", "retry"]

_DEFAULT_FAILURES_MAX = 5


class TaskAbandonedError(Exception):
    """The error of a task whose message became a dead letter, or was deleted, before a worker finished it."""


class HoldfastBackend(BaseTaskBackend):  # type: ignore[misc]
    """`OPTIONS` has `url`, `prefix`, `queue`, `result_ttl`, `schedules` and the options of the client."""

    supports_async_task = supports_defer = supports_get_result = supports_priority = True

    @property
    def store(self) -> TaskStore:
        return shared(TaskStore, self.options)

    def schedules(self) -> dict[str, Declaration]:
        try:
            return declarations(self.alias, self.store, self.options.get("schedules", {}))
        except ValueError as error:
            raise ImproperlyConfigured(str(error)) from error

    def check(self, **kwargs: object) -> list[checks.CheckMessage]:
        try:
            self.schedules()  # builds the store too
        except ImproperlyConfigured as error:
            return [checks.Error(str(error), obj=f"TASKS[{self.alias!r}]", id="holdfast.E003")]
        return []

    def validate_task(self, task: Task) -> None:
        super().validate_task(task)
        times = Retries.of(task).times
        if times and times >= self.store.queue_settings.get("failures_max", _DEFAULT_FAILURES_MAX):
            raise InvalidTask(
                f"the queue would give up on {task.module_path} before its {times} retries; "
                f"set 'queue' in the OPTIONS of TASKS[{self.alias!r}] to {{'failures_max': {times + 1}}} or more"
            )

    def enqueue(self, task: Task, args: Sequence[object], kwargs: Mapping[str, object]) -> TaskResult:
        self.validate_task(task)
        delay = max(0, task.run_after.timestamp() - time.time()) if task.run_after else 0
        if delay > LIFETIME_MAX:
            raise InvalidTask(f"run_after must be within 365 days, but is {task.run_after}")
        record = Record(
            id=uuid.uuid4().hex,
            path=task.module_path,
            args=as_json("an argument", args),
            kwargs=as_json("an argument", kwargs),
            queue_name=task.queue_name,
            priority=task.priority,
            run_after=task.run_after and task.run_after.isoformat(),
            enqueued_at=now(),
        )
        try:
            self._submit(record, delay)
        except HoldfastError as error:
            if error.status == 413:
                raise InvalidTask(f"the arguments of {record.path} are too large; pass an id: {error}") from error
            raise
        result = record.result(task)
        task_enqueued.send(type(self), task_result=result)
        return result

    def get_result(self, result_id: str) -> TaskResult:
        record = self._read(result_id)
        if record.message_id and not record.finished:
            record = self._reconcile(record, record.message_id)
        return record.result(record.task(self.alias))

    def _submit(self, record: Record, delay: float) -> None:
        version = self.store.write(record, None, delay)
        try:
            self.store.send(record, version, delay)
        except HoldfastError as error:
            if error.status:  # the message was refused; after an outage, the record expires instead
                with suppress(HoldfastError):
                    self.store.delete(record.id)
            raise

    def _read(self, result_id: object) -> Record:
        entry = self.store.read(str(result_id)) if re.fullmatch("[0-9a-f]{32}", str(result_id)) else None
        if not entry:
            raise TaskResultDoesNotExist(f"there is no result {result_id!r}; it may have outlived result_ttl")
        return Record.parse(entry.json())

    def _reconcile(self, record: Record, message_id: str) -> Record:
        """A worker that dies cannot update its record, so the message decides the status of an unfinished task."""
        message = self.store.peek(record.queue_name, message_id)
        if message and message.state != "dead":
            return record if message.state == "in-flight" else replace(record, status="READY")
        if (record := self._read(record.id)).finished:  # the message was acknowledged after the first read
            return record
        fate = f"is a dead letter ({message.failure or message.reason}); redrive it" if message else "was deleted"
        failed = record.failed(TaskAbandonedError(f"no worker finished the task, and its message {message_id} {fate}"))
        return replace(failed, finished_at=record.last_attempted_at or record.enqueued_at)
