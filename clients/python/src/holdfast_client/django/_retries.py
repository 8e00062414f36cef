from collections.abc import Callable
from dataclasses import dataclass
from typing import TypeVar

from django.tasks import Task

from .._values import positive_int

F = TypeVar("F")

_ATTRIBUTE = "_holdfast_retries"


@dataclass(frozen=True)
class Retries:
    times: int = 0
    on: type[Exception] | tuple[type[Exception], ...] = Exception

    @classmethod
    def of(cls, task: Task) -> "Retries":
        return getattr(task.func, _ATTRIBUTE, cls())


def retry(times: int, *, on: type[Exception] | tuple[type[Exception], ...] = Exception) -> Callable[[F], F]:
    """Makes workers repeat a task that raises one of the exceptions `on`, after the backoff of its queue."""
    positive_int("the argument of @retry", times)
    if not all(isinstance(it, type) and issubclass(it, Exception) for it in (on if isinstance(on, tuple) else [on])):
        raise TypeError(f"on must be an exception class or a tuple of them, but is {on!r}")

    def declare(function: F) -> F:
        if isinstance(function, Task):
            raise TypeError("@retry must be below @task; swap them")
        setattr(function, _ATTRIBUTE, Retries(times, on))
        return function

    return declare
