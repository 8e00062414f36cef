"""The state of tasks in the cluster: a message in a queue, and a record in a cache."""

import traceback
from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import Any, Self

from django.tasks import Task, TaskResult, TaskResultStatus
from django.tasks.base import TaskError
from django.tasks.exceptions import InvalidTask
from django.utils import timezone
from django.utils.module_loading import import_string

from .. import Entry, Holdfast, HoldfastError, MessageStatus, Queue, QueueSettings
from .._values import Json, seconds
from ._options import CLIENT_OPTIONS, LIFETIME_MAX, creating, creation_settings, known_options, text_option

_RESULT_SECONDS = 24 * 3600
_UNFINISHED_SECONDS = 7 * 24 * 3600
_TRACEBACK_LENGTH_MAX = 16 * 1024
_QUEUE_DEFAULTS = {"backoff": 10}
"""With five failures, a task that only the new version has can wait for a deployment of about two minutes."""

_QUEUE_SETTINGS = (
    *("shards", "visibility", "failures_max", "attempts_max", "backoff", "backoff_max"),
    *("keep_dead", "messages_max", "bytes_max", "in_flight_max", "rate"),
)


@dataclass(frozen=True, kw_only=True)
class Record:
    """A task and its progress, as JSON. The message is the first version of the record. Times are in ISO 8601."""

    id: str
    path: str
    args: list[Any]
    kwargs: Json
    queue_name: str
    priority: int
    run_after: str | None
    enqueued_at: str
    status: str = "READY"
    started_at: str | None = None
    last_attempted_at: str | None = None
    finished_at: str | None = None
    worker_ids: list[str] = field(default_factory=list)
    errors: list[dict[str, str]] = field(default_factory=list)
    return_value: Any = None
    message_id: str | None = None
    fence: int = -1
    """The fencing token of the delivery that wrote the record."""

    @classmethod
    def parse(cls, fields: Json) -> Self:
        """Ignores the fields that a later version may add."""
        return cls(**{name: value for name, value in fields.items() if name in cls.__dataclass_fields__})

    @property
    def finished(self) -> bool:
        return self.status in ("SUCCESSFUL", "FAILED")

    def failed(self, error: BaseException) -> Self:
        text = "".join(traceback.format_exception(error)).encode(errors="backslashreplace").decode()
        path = f"{type(error).__module__}.{type(error).__qualname__}"
        errors = [{"exception_class_path": path, "traceback": text[-_TRACEBACK_LENGTH_MAX:]}]
        return replace(self, status="FAILED", finished_at=now(), errors=errors)

    def task(self, backend: str) -> Task:
        """Raises `InvalidTask` unless the path names a task, so that a message cannot call any other function."""
        try:
            task = import_string(self.path)
        except ImportError as error:
            raise InvalidTask(f"cannot import the task {self.path}; deploy the code that defines it") from error
        if not isinstance(task, Task):
            raise InvalidTask(f"{self.path} is not a task; apply @task to it, as its outermost decorator")
        run_after = _time(self.run_after)
        return task.using(priority=self.priority, queue_name=self.queue_name, run_after=run_after, backend=backend)

    def result(self, task: Task) -> TaskResult:
        result = TaskResult(
            task=task,
            id=self.id,
            status=TaskResultStatus(self.status),
            enqueued_at=_time(self.enqueued_at),
            started_at=_time(self.started_at),
            last_attempted_at=_time(self.last_attempted_at),
            finished_at=_time(self.finished_at),
            args=self.args,
            kwargs=self.kwargs,
            backend=task.backend,
            errors=[TaskError(**error) for error in self.errors],
            worker_ids=list(self.worker_ids),
        )
        object.__setattr__(result, "_return_value", self.return_value)  # Django's own backends do the same
        return result


def now() -> str:
    return str(timezone.now().isoformat())


def _time(text: str | None) -> datetime | None:
    return datetime.fromisoformat(text) if text else None


class TaskStore:
    """The queues of a backend, and the cache of its records."""

    def __init__(self, given: object) -> None:
        options = known_options("OPTIONS", given, ["url", "prefix", "queue", "result_ttl", *CLIENT_OPTIONS])
        self._prefix = text_option("prefix", options.pop("prefix", "django."))
        settings = creation_settings("queue", options.pop("queue", {}), QueueSettings, _QUEUE_SETTINGS)
        self._queue_settings = settings if "backoff_max" in settings else _QUEUE_DEFAULTS | settings
        self._result_ttl = seconds("result_ttl", options.pop("result_ttl", _RESULT_SECONDS))
        if not 0 < self._result_ttl <= LIFETIME_MAX:
            raise ValueError(f"result_ttl must be positive and at most 365 days, but is {self._result_ttl} seconds")
        self._client = Holdfast(options.pop("url", None), **options)
        self._records = self._client.cache(f"{self._prefix}results")
        self._queues: dict[str, Queue] = {}

    def queue(self, name: str) -> Queue:
        """Returns the same handle each time, because it remembers the queue's leader."""
        return self._queues.get(name) or self._queues.setdefault(name, self._client.queue(self._prefix + name))

    def create_queue(self, name: str) -> None:
        self.queue(name).create(**self._queue_settings)

    def send(self, record: Record, priority: int, delay: float) -> None:
        name = record.queue_name
        creating(
            lambda: self.queue(name).send(vars(record), priority=priority, delay=delay or None),
            "queue-unknown",
            lambda: self.create_queue(name),
        )

    def peek(self, queue_name: str, message_id: str) -> MessageStatus | None:
        try:
            return self.queue(queue_name).peek(message_id)
        except HoldfastError as error:
            if error.code != "queue-unknown":
                raise
            return None

    def read(self, task_id: str) -> Entry | None:
        return creating(lambda: self._records.get(task_id), "cache-unknown", self._create_cache)

    def write(self, record: Record, replaced: Entry | None, delay: float = 0) -> bool:
        """Returns False if the record has changed since it was read as `replaced`."""
        ttl = self._result_ttl if record.finished else delay + max(self._result_ttl, _UNFINISHED_SECONDS)
        version = replaced.version if replaced else None
        return creating(
            lambda: self._records.set(
                record.id, vars(record), ttl=min(ttl, LIFETIME_MAX), if_absent=not replaced, if_version=version
            ),
            "cache-unknown",
            self._create_cache,
        )

    def delete(self, task_id: str) -> None:
        self._records.delete(task_id)

    def _create_cache(self) -> None:
        self._records.create(eviction="none")
