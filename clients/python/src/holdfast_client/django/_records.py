"""The JSON form of a task, which is both its message and the record of its progress."""

import hashlib
import traceback
from bisect import bisect_right
from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import Any, Self

from django.conf import settings
from django.tasks import Task, TaskResult, TaskResultStatus
from django.tasks.base import TaskError
from django.tasks.exceptions import InvalidTask
from django.utils import timezone
from django.utils.json import normalize_json
from django.utils.module_loading import import_string

from .. import Message
from .._values import Json, encode

VERSION_FIELD = "record_version"
"""In a message, the version of the cache entry that has the same record."""

_TRACEBACK_LENGTH_MAX = 16 * 1024
_ERRORS_MAX = 10
_LEVEL_STARTS = (-49, -9, 0, 1, 5, 10, 20, 50, 100)
"""The lowest priority of each of the queue's levels after the first."""


@dataclass(frozen=True, kw_only=True)
class Record:
    """A task and its progress, as JSON. The message is the first version of the record. Times are in ISO 8601."""

    id: str
    """Empty in the message of a schedule, like `enqueued_at`."""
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
    retries: int = 0
    """How often the task was retried since it was enqueued or redriven."""
    return_value: Any = None
    message_id: str | None = None
    fence: int = -1
    """The fencing token of the delivery that wrote the record."""

    @classmethod
    def parse(cls, fields: Json) -> Self:
        """Ignores the fields that a later version may add."""
        return cls(**{name: value for name, value in fields.items() if name in cls.__dataclass_fields__})

    @classmethod
    def of(cls, message: Message) -> Self:
        """Gives each occurrence of a schedule its own id, which is the same in every delivery."""
        record = cls.parse(message.json())
        if record.id:
            return record
        name, due = message.attributes["schedule"], message.attributes["scheduled-at"]
        time = datetime.fromisoformat(due)
        return replace(
            record,
            id=hashlib.sha256(f"{name} {due}".encode()).hexdigest()[:32],
            enqueued_at=(time if settings.USE_TZ else timezone.make_naive(time)).isoformat(),
        )

    @property
    def level(self) -> int:
        """The priority of the message."""
        return bisect_right(_LEVEL_STARTS, self.priority)

    @property
    def finished(self) -> bool:
        return self.status in ("SUCCESSFUL", "FAILED")

    def failed(self, error: BaseException) -> Self:
        text = "".join(traceback.format_exception(error)).encode(errors="backslashreplace").decode()
        path = f"{type(error).__module__}.{type(error).__qualname__}"
        errors = [*self.errors, {"exception_class_path": path, "traceback": text[-_TRACEBACK_LENGTH_MAX:]}]
        return replace(self, status="FAILED", finished_at=now(), errors=errors[-_ERRORS_MAX:])

    def task(self, backend: str) -> Task:
        run_after = _time(self.run_after)
        task = import_task(self.path)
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


def import_task(path: str) -> Task:
    """Raises `InvalidTask` unless the path names a task, so that a message cannot call any other function."""
    try:
        task = import_string(path)
    except ImportError as error:
        raise InvalidTask(f"cannot import the task {path}; deploy the code that defines it") from error
    if not isinstance(task, Task):
        raise InvalidTask(f"{path} is not a task; apply @task to it, as its outermost decorator")
    return task


def as_json(what: str, value: object) -> Any:
    """Returns the value as a reader of the record will see it."""
    normalized = normalize_json(value)
    try:
        encode([normalized])
    except TypeError:
        raise TypeError(f"{what} must be JSON, so each key of a dict must be a str; convert the keys") from None
    return normalized


def now() -> str:
    return str(timezone.now().isoformat())


def _time(text: str | None) -> datetime | None:
    return datetime.fromisoformat(text) if text else None
