"""Runs the tasks that a worker receives."""

import itertools
import math
import os
import socket
import uuid
from dataclasses import replace
from typing import NoReturn

from django.db import close_old_connections
from django.tasks import Task, TaskContext
from django.tasks.signals import task_finished, task_started

from .. import HoldfastError, Message, UnprocessableError, Worker
from .._callbacks import InterruptedCallbackError
from .._runtime import block
from .._worker import AsyncWorker
from ._progress import Progress
from ._records import Record, as_json, now
from ._retries import Retries
from .tasks import HoldfastBackend

_REASON_LENGTH_MAX = 255


class TaskFailedError(Exception):
    """Fails a delivery. Its text is the reason that the queue records, and its cause is logged."""

    def __init__(self, record: Record, cause: BaseException) -> None:
        super().__init__(f"{record.path}: {cause!r}"[:_REASON_LENGTH_MAX])

    def __repr__(self) -> str:
        return str(self)


class TaskGivenUpError(TaskFailedError, UnprocessableError):
    """Makes the message a dead letter."""


class TaskRunner:
    """Records the start of a task, calls it, and records its outcome. Only then is the message settled."""

    def __init__(self, backend: HoldfastBackend, tasks_max: int | None) -> None:
        self.running: set[int] = set()
        """Identifies the messages that are being handled."""
        self._backend, self._store = backend, backend.store
        self._tasks_max, self._numbers = tasks_max or math.inf, itertools.count(1)
        self._exhausted = False
        self._worker_id = f"{os.getpid()}@{socket.gethostname()}:{uuid.uuid4().hex[:8]}"

    def serve(self, queue_name: str, concurrency: int) -> Worker:
        worker = self._store.queue(queue_name).worker(self._handle, concurrency=concurrency)
        if self._exhausted:  # by the worker of another queue, while this one started
            block(self._stop_receiving())
        return worker

    def _handle(self, message: Message) -> None:
        try:
            sent, progress = Record.of(message), Progress(self._store, message)
        except (AttributeError, KeyError, TypeError, ValueError) as error:
            raise UnprocessableError("the message is not a task; send other messages to another queue") from error
        if (number := next(self._numbers)) >= self._tasks_max:
            self._exhausted = True
            block(self._stop_receiving())
        if number > self._tasks_max:
            raise InterruptedCallbackError  # releases the message
        self.running.add(id(message))
        close_old_connections()
        try:
            self._run(progress, sent)
        finally:
            self.running.discard(id(message))
            close_old_connections()

    async def _stop_receiving(self) -> None:
        for activity in self._store.client._inner._context.process.activities:
            if isinstance(activity, AsyncWorker):
                activity._begin_stop(math.inf)

    def _run(self, progress: Progress, sent: Record) -> None:
        try:
            task = sent.task(self._backend.alias)
        except Exception:
            # Another worker may know the task. If none does, the record must lead to the dead letter.
            if progress.update(sent, lambda record: replace(record, status="READY", finished_at=None)):
                raise
            return
        if not (started := progress.update(sent, self._start)):
            return
        task_started.send_robust(type(self._backend), task_result=started.result(task))
        try:
            value = _call(task, started)
        except BaseException as error:
            self._fail(progress, task, started, error, Retries.of(task))
        try:
            value = as_json("the return value", value)
        except Exception as error:
            self._fail(progress, task, started, error, Retries())  # the task itself has done its work
        try:
            self._finish(progress, task, replace(started, status="SUCCESSFUL", return_value=value, finished_at=now()))
        except HoldfastError as error:
            if error.status != 413:
                raise
            error.add_note("The result of the task is too large. Store it elsewhere, and return its id.")
            self._fail(progress, task, started, error, Retries())

    def _fail(
        self, progress: Progress, task: Task, started: Record, error: BaseException, retries: Retries
    ) -> NoReturn:
        """Must be called while the error is being handled, because Django's receiver logs the current exception."""
        failed = started.failed(error)
        if started.retries < retries.times and isinstance(error, retries.on):
            waiting = replace(failed, status="READY", finished_at=None, retries=started.retries + 1)
            progress.update(waiting, lambda _: waiting)
            raise TaskFailedError(started, error) from error
        self._finish(progress, task, replace(failed, retries=0))  # a redrive has all retries again
        raise TaskGivenUpError(started, error) from error

    def _start(self, record: Record) -> Record:
        time, workers = now(), [*record.worker_ids, self._worker_id]
        first = record.started_at or time
        return replace(
            record, status="RUNNING", started_at=first, last_attempted_at=time, finished_at=None, worker_ids=workers
        )

    def _finish(self, progress: Progress, task: Task, outcome: Record) -> None:
        if progress.update(outcome, lambda _: outcome):
            task_finished.send_robust(type(self._backend), task_result=outcome.result(task))


def _call(task: Task, record: Record) -> object:
    result = record.result(task)
    context = [TaskContext(task_result=result)] if task.takes_context else []
    return task.call(*context, *result.args, **result.kwargs)
