"""The tasks of the Django project in the tests."""

import asyncio
import os
import signal
import sys
from typing import Any

from django.tasks import task as declare
from django.tasks.signals import task_finished, task_started

from holdfast_client.django.tasks import retry


def _echo(value: object) -> object:
    return value


@declare  # type: ignore[untyped-decorator]
def echo(value: object) -> object:
    return value


@declare  # type: ignore[untyped-decorator]
async def echo_later(value: object, seconds: float = 0) -> object:
    await asyncio.sleep(seconds)
    return value


@declare  # type: ignore[untyped-decorator]
def misbehave(how: str) -> object:
    if how == "exit":
        sys.exit("\ud800" * 2_000_000)
    if how == "crash":
        os.kill(os.getpid(), signal.SIGKILL)
    return {"large": "x" * 1_100_000, "nan": float("nan"), "opaque": object(), "keys": {1: "a", "1": "b"}}[how]


@declare(takes_context=True)  # type: ignore[untyped-decorator]
def await_input(context: Any) -> list[object]:
    return [sys.stdin.readline().strip(), context.attempt]


@declare(takes_context=True)  # type: ignore[untyped-decorator]
@retry(2, on=ConnectionError)
def flaky(context: Any, failures: int, error: str = "refused") -> object:
    if context.attempt <= failures:
        raise ConnectionError(error) if error == "refused" else LookupError(error)
    return context.attempt


@declare(takes_context=True)  # type: ignore[untyped-decorator]
def tick(context: Any, path: str, label: str) -> None:
    with open(path, "a") as file:
        print(label, int(context.task_result.enqueued_at.timestamp()), file=file)


def _report(task_result: Any, **kwargs: object) -> None:
    print(task_result.status, task_result.id, flush=True)


task_started.connect(_report)
task_finished.connect(_report)
