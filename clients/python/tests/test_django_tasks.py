"""Runs tasks in real worker processes. Under Django 5, `test_django_versions.py` starts this with Django 6."""

import asyncio
import json
import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from datetime import timedelta
from importlib import import_module
from pathlib import Path
from threading import Thread
from typing import Any
from uuid import uuid4

import django
import pytest
from django.core.management import CommandError, call_command
from django.test import override_settings
from django.utils import timezone
from support import TIMEOUT, counts, eventually

from holdfast_client import Content, Holdfast, HoldfastError
from holdfast_client._runtime import block
from holdfast_client.django._writes import RecordWriter, Write

tasks = pytest.importorskip("django.tasks")
os.environ["DJANGO_SETTINGS_MODULE"] = "django_site"
django.setup()
jobs = import_module("django_jobs")
TESTS = Path(__file__).parent
DAILY = {"task": "django_jobs.echo", "cron": "@daily", "args": [1]}


class Site:
    """A backend with its own queues, and the workers that a test has started."""

    def __init__(self, stack: ExitStack, url: str, **queue: object) -> None:
        self._stack, self.prefix = stack, f"{uuid4().hex}."
        settings = {"visibility": 600, "backoff": 0} | queue
        self._options: dict[str, object] = {
            "url": url,
            "prefix": self.prefix,
            "queue": settings,
            "request_timeout": TIMEOUT,
        }
        stack.enter_context(with_options(self._options))
        self.client = stack.enter_context(Holdfast(url, request_timeout=TIMEOUT))
        self.queue, self.records = (
            self.client.queue(f"{self.prefix}default"),
            self.client.cache(f"{self.prefix}results"),
        )

    def start_worker(self, *arguments: str, **options: object) -> subprocess.Popen[str]:
        variables = {
            "TASK_OPTIONS": json.dumps(self._options | options),
            "PYTHONPATH": f"{TESTS}:{TESTS.parent / 'src'}",
        }
        command = [sys.executable, "-m", "django", "holdfast_worker", "--verbosity", "0", *arguments]
        pipe = subprocess.PIPE
        worker = subprocess.Popen(command, env=os.environ | variables, stdin=pipe, stdout=pipe, stderr=pipe, text=True)
        self._stack.enter_context(worker)
        self._stack.callback(worker.kill)
        return worker


@contextmanager
def with_options(options: object) -> Iterator[None]:
    with override_settings(TASKS={"default": import_module("django_site").TASKS["default"] | {"OPTIONS": options}}):
        yield


@pytest.fixture
def stack() -> Iterator[ExitStack]:
    with ExitStack() as stack:
        yield stack


@pytest.fixture
def site(stack: ExitStack, url: str) -> Site:
    return Site(stack, url)


def reach(result: Any, *statuses: str) -> Any:
    eventually(lambda: result.refresh() or result.status in statuses)
    return result


def finished(result: Any) -> Any:
    return reach(result, "SUCCESSFUL", "FAILED")


def await_line(stream: Any, text: str) -> None:
    assert any(text in line for line in stream), f"the worker ended without printing {text!r}"


def send_line(worker: Any, text: str) -> None:
    print(text, file=worker.stdin, flush=True)


def test_results_are_recorded(site: Site) -> None:
    enqueued = []
    tasks.signals.task_enqueued.connect(receiver := lambda task_result, **_: enqueued.append(task_result.status))
    plain = jobs.echo.enqueue(value={"a": (1, b"2")})
    tasks.signals.task_enqueued.disconnect(receiver)
    assert enqueued == [jobs.echo.get_result(plain.id).status] == ["READY"]
    other = asyncio.run(jobs.echo_later.using(queue_name="other").aenqueue("x"))
    expected = {"exit": SystemExit, "large": HoldfastError, "nan": ValueError, "opaque": TypeError, "keys": TypeError}
    failing = {how: jobs.misbehave.enqueue(how) for how in expected}
    worker = site.start_worker("--concurrency", "2")
    Thread(target=list, args=[worker.stderr], daemon=True).start()  # the tracebacks would fill the pipe

    assert (finished(plain).return_value, plain.attempts) == ({"a": [1, "2"]}, 1)
    assert plain.enqueued_at <= plain.started_at == plain.last_attempted_at <= plain.finished_at
    assert finished(other).return_value == asyncio.run(jobs.echo_later.aget_result(other.id)).return_value == "x"
    assert {how: finished(result).errors[0].exception_class for how, result in failing.items()} == expected
    assert {(result.status, result.attempts) for result in failing.values()} == {("FAILED", 1)}
    await_line(worker.stdout, f"RUNNING {plain.id}")
    await_line(worker.stdout, f"SUCCESSFUL {plain.id}")
    eventually(lambda: counts(site.queue) == {"dead": len(failing)})
    assert "convert the keys" in failing["keys"].errors[0].traceback
    assert "serializer" not in failing["keys"].errors[0].traceback


def test_task_takes_two_writes_and_no_read(site: Site, requests: list[str]) -> None:
    for number in range(5):
        jobs.echo.enqueue(number)
    requests.clear()
    with import_module("holdfast_client.django._runner").TaskRunner(jobs.echo.get_backend(), None).serve("default", 1):
        eventually(lambda: counts(site.queue) == {})
    assert [line.rpartition("/")[2] for line in requests if f"{site.prefix}results/entries" in line] == [
        "batch-put"
    ] * 10


def test_concurrent_writes_share_a_request_and_fail_separately(site: Site, requests: list[str]) -> None:
    site.records.create()
    site.records.set_many(dict.fromkeys("abc", "old"))
    versions = {key: entry.version for key, entry in site.records.get_many(list("abc")).items()}
    site.records.set("b", "changed")
    writer = RecordWriter(site.records._inner)

    async def write_all() -> list[int | None]:
        writes = [Write(key, Content(b"new", "text/plain"), 600, versions[key]) for key in "abca"]
        return await asyncio.gather(*map(writer.write_shared, writes))

    requests.clear()
    results = block(write_all())
    assert len([line for line in requests if f"{site.prefix}results/entries" in line]) == 1
    a, b, c = site.records.get_many(list("abc")).values()
    assert (results, [a.value, b.value, c.value]) == ([a.version, None, c.version, None], ["new", "changed", "new"])


def test_failed_task_is_logged_and_a_redrive_runs_it_again(site: Site) -> None:
    result, worker = jobs.flaky.enqueue(1, "no such order"), site.start_worker()
    await_line(worker.stderr, "LookupError: no such order")
    eventually(lambda: counts(site.queue) == {"dead": 1})
    assert (finished(result).status, result.attempts) == ("FAILED", 1)

    assert site.queue.redrive(reason="django_jobs.flaky: LookupError('no such order')") == 1
    assert reach(result, "SUCCESSFUL").return_value == 2
    assert [error.exception_class for error in result.errors] == [LookupError]
    eventually(lambda: counts(site.queue) == {})


def test_task_is_retried_as_often_as_it_declares(site: Site) -> None:
    recovering, failing = jobs.flaky.enqueue(2), jobs.flaky.enqueue(5)
    site.start_worker()
    assert (finished(recovering).return_value, len(recovering.errors)) == (3, 2)
    assert (finished(failing).status, failing.attempts) == ("FAILED", 3)

    eventually(lambda: counts(site.queue) == {"dead": 1})
    site.queue.redrive()
    assert reach(failing, "SUCCESSFUL").return_value == 6


def test_retry_waits_for_the_backoff_of_its_queue(stack: ExitStack, url: str) -> None:
    site = Site(stack, url, backoff=3600)
    result = jobs.flaky.enqueue(1)
    site.start_worker()
    eventually(lambda: counts(site.queue) == {"delayed": 1})
    assert (reach(result, "READY").attempts, result.finished_at, len(result.errors)) == (1, None, 1)


def test_retries_are_never_cut_short_by_the_queue(stack: ExitStack, url: str) -> None:
    too_few = with_options({"url": url, "queue": {"failures_max": 2}})
    with too_few, pytest.raises(tasks.exceptions.InvalidTask, match="'failures_max': 3"):
        jobs.flaky.enqueue(1)
    site = Site(stack, url, failures_max=3)
    site.queue.create(failures_max=1, backoff=0, visibility=600)
    result = jobs.flaky.enqueue(2)
    site.start_worker()
    assert finished(result).status == "SUCCESSFUL"


def test_worker_exits_after_max_tasks(site: Site) -> None:
    results = [jobs.echo.using(queue_name=name).enqueue(1) for name in ["default", "other"] * 4]
    assert site.start_worker("--max-tasks=3", "--concurrency=2").wait(TIMEOUT) == 0
    statuses = [jobs.echo.get_result(result.id).status for result in results]
    assert sorted(statuses) == ["READY"] * 5 + ["SUCCESSFUL"] * 3
    assert counts(site.queue).keys() <= {"ready"}


def test_worker_exits_if_max_tasks_is_reached_before_all_its_queues_are_served(site: Site) -> None:
    result = jobs.echo.enqueue(1)
    assert site.start_worker("--max-tasks=1").wait(TIMEOUT) == 0
    assert finished(result).status == "SUCCESSFUL"


def test_reload_restarts_the_worker_after_an_edit(site: Site, tmp_path: Path) -> None:
    (edited := tmp_path / "edited_site.py").write_text("from django_site import *\n")
    worker = site.start_worker("--reload", "--verbosity=1", "--settings=edited_site", f"--pythonpath={tmp_path}")
    try:
        await_line(worker.stdout, "Serving the queues default, other")
        restarted = Thread(target=await_line, args=[worker.stdout, "Serving the queues default,"], daemon=True)
        restarted.start()

        def restarts_after_an_edit() -> bool:
            edited.touch()
            restarted.join(5)
            return not restarted.is_alive()

        eventually(restarts_after_an_edit)  # the reloader ignores an edit that precedes its first scan
        assert finished(jobs.echo.enqueue(1)).return_value == 1
    finally:
        worker.terminate()  # also ends the reloader's child
        worker.wait(TIMEOUT)


def test_each_occurrence_runs_once_through_a_deployment_that_renames_it(site: Site, tmp_path: Path) -> None:
    def schedules(label: str) -> dict[str, object]:
        declared = {"task": "django_jobs.tick", "cron": "* * * * * *", "overlap": "allow"}
        return {label: declared | {"args": [str(ticks)], "kwargs": {"label": label}}}

    def seconds(label: str) -> list[int]:
        return sorted(int(line.split()[1]) for line in ticks.read_text().splitlines() if line.startswith(label))

    def names() -> list[str]:
        return [each.name.removeprefix(site.prefix) for each in site.queue.schedules()]

    (ticks := tmp_path / "ticks").touch()
    site.queue.create()
    site.queue.schedule("by-hand", "", cron="@yearly", paused=True)
    old = site.start_worker(schedules=schedules("old"))
    eventually(lambda: seconds("old"))
    new = [site.start_worker("--verbosity=1", schedules=schedules("new")) for _ in range(2)]
    for worker in new:
        await_line(worker.stdout, "Serving")
    count = len(seconds("old"))
    eventually(lambda: len(seconds("old")) >= count + 2)
    assert set(names()) == {"by-hand", "default:old"}

    old.terminate()
    eventually(lambda: len(seconds("new")) >= 3)
    assert set(names()) == {"by-hand", "default:new"}
    assert len(set(seconds(""))) == len(seconds(""))
    assert max(seconds("old")) < min(seconds("new"))

    last = site.start_worker("--verbosity=1")
    await_line(last.stdout, "Serving")
    for worker in new:
        worker.terminate()
    eventually(lambda: names() == ["by-hand"])
    assert old.wait(TIMEOUT) == 0


def test_worker_does_not_start_with_a_schedule_that_the_cluster_refuses(site: Site) -> None:
    worker = site.start_worker(schedules={"never": {"task": "django_jobs.echo", "cron": "0 0 30 2 *", "args": [1]}})
    await_line(worker.stderr, "cannot declare the schedule")
    assert (worker.wait(TIMEOUT), site.queue.schedules()) == (1, [])


def test_tasks_run_by_priority_and_not_before_their_time(site: Site) -> None:
    priorities = [-100, -10, -1, 0, 1, 5, 10, 20, 50, 100]
    results = [jobs.echo.using(priority=priority).enqueue(priority) for priority in priorities]
    soon, past, distant = (
        jobs.echo.using(run_after=timezone.now() + timedelta(seconds=seconds)).enqueue(0) for seconds in (2, -5, 3600)
    )
    site.start_worker()
    order = sorted(map(finished, results), key=lambda result: result.started_at)
    assert [result.return_value for result in order] == priorities[::-1]
    # The cluster's clock may differ slightly from that of this process.
    assert finished(soon).started_at > soon.task.run_after - timedelta(seconds=0.5)
    assert finished(past).status == "SUCCESSFUL"
    assert jobs.echo.get_result(distant.id).task.run_after == distant.task.run_after
    eventually(lambda: counts(site.queue) == {"delayed": 1})


def test_refused_task_leaves_nothing_behind(site: Site) -> None:
    for size in (300_000, 1_100_000):
        with pytest.raises(tasks.exceptions.InvalidTask, match="too large"):
            jobs.echo.enqueue("x" * size)
    with pytest.raises(tasks.exceptions.InvalidTask, match="365 days"):
        jobs.echo.using(run_after=timezone.now() + timedelta(days=366)).enqueue(1)
    assert site.records.keys() == []
    for result_id in ("", "..", 1, uuid4().hex):
        with pytest.raises(tasks.exceptions.TaskResultDoesNotExist):
            jobs.echo.get_result(result_id)


def test_sigterm_finishes_the_running_task_and_starts_no_other(site: Site) -> None:
    running, waiting = jobs.await_input.enqueue(), jobs.echo.enqueue(1)
    worker = site.start_worker()
    reach(running, "RUNNING")
    worker.terminate()
    await_line(worker.stderr, "waiting for 1 handlers")
    send_line(worker, "done")
    assert worker.wait(TIMEOUT) == 0
    assert finished(running).return_value == ["done", 1]
    assert jobs.echo.get_result(waiting.id).status == "READY"
    assert counts(site.queue) == {"ready": 1}


def test_shutdown_timeout_leaves_the_task_to_another_worker(site: Site) -> None:
    result = jobs.echo_later.enqueue(1, seconds=3600)
    worker = site.start_worker("--shutdown-timeout", "0")
    await_line(worker.stdout, "RUNNING")
    worker.terminate()
    assert worker.wait(TIMEOUT) == 1
    assert jobs.echo_later.get_result(result.id).status == "RUNNING"
    assert counts(site.queue) == {"in_flight": 1}


def test_frozen_worker_does_not_overwrite_its_successor(stack: ExitStack, url: str) -> None:
    site = Site(stack, url, visibility=2, failures_max=100)
    result, frozen = jobs.await_input.enqueue(), site.start_worker()
    await_line(frozen.stdout, "RUNNING")
    frozen.send_signal(signal.SIGSTOP)
    reach(result, "READY")
    site.queue.update(visibility=600)
    successor = site.start_worker()
    await_line(successor.stdout, "RUNNING")
    frozen.send_signal(signal.SIGCONT)
    send_line(frozen, "outdated")
    await_line(frozen.stderr, "leaving the task")
    assert jobs.await_input.get_result(result.id).status == "RUNNING"
    send_line(successor, "current")
    assert finished(result).return_value == ["current", 2]
    assert len(set(result.worker_ids)) == 2


def test_task_that_kills_its_workers_is_repeated_and_then_fails(stack: ExitStack, url: str) -> None:
    site = Site(stack, url)
    site.queue.create(visibility=2, backoff=0, failures_max=100)
    result = jobs.misbehave.enqueue("crash")
    assert site.start_worker().wait(TIMEOUT) == -signal.SIGKILL
    reach(result, "READY")

    site.queue.update(failures_max=1)
    worker = site.start_worker()
    [error] = reach(result, "FAILED").errors
    assert error.exception_class.__name__ == "TaskAbandonedError"
    assert "dead letter" in error.traceback
    worker.kill()

    site.queue.update(visibility=600)
    assert site.queue.redrive() == 1
    assert site.start_worker().wait(TIMEOUT) == -signal.SIGKILL
    assert jobs.misbehave.get_result(result.id).status == "RUNNING"
    site.queue.delete()
    assert "was deleted" in jobs.misbehave.get_result(result.id).errors[0].traceback


def test_messages_are_checked_against_their_records(site: Site) -> None:
    done, forgotten, unknown = (jobs.echo.enqueue(number) for number in range(3))
    site.queue.purge()
    bodies = {key: entry.json() for key, entry in site.records.get_many(site.records.keys()).items()}
    site.records.set(done.id, bodies[done.id] | {"status": "SUCCESSFUL", "return_value": "earlier"})
    site.records.delete(forgotten.id)
    site.queue.send_all(
        [bodies[done.id], bodies[forgotten.id], bodies[unknown.id] | {"path": "django_jobs._echo"}, "?"]
    )
    site.start_worker()
    eventually(lambda: counts(site.queue) == {"dead": 2})
    assert (finished(done).return_value, finished(forgotten).return_value) == ("earlier", 1)
    assert (finished(unknown).status, unknown.attempts) == ("FAILED", 0)
    assert "django_jobs._echo is not a task" in unknown.errors[0].traceback


@pytest.mark.parametrize(
    ("options", "remedy"),
    [
        ({"URL": "x"}, "use one of url, prefix, queue"),
        ({"url": "node:8081"}, "must have the form"),
        ({"queue": {"visibility": "30s"}}, "visibility must be a number of seconds"),
        ({"queue": {"ttl": 5}}, "cannot have 'ttl'"),
        ({"queue": {"rate": "10/s"}}, "'rate' must be a dict"),
        ({"queue": {"rate": {"count": 10, "seconds": 1}}}, "use one of count, per, burst"),
        ({"result_ttl": 0}, "result_ttl must be positive"),
        ({"schedules": [DAILY]}, "must be a dict from names"),
        ({"schedules": {"a": DAILY}, "queue": {"shards": 2}}, "one shard"),
        ({"schedules": {"a": DAILY | {"schedule": 60}}}, "use one of task, cron, zone"),
        ({"schedules": {"a": DAILY | {"task": "django_jobs.typo"}}}, "cannot import the task"),
        ({"schedules": {"a": DAILY | {"cron": "daily"}}}, "must have five fields"),
        ({"schedules": {"a": DAILY | {"cron": "2 30 * * *"}}}, "the hour in 'cron' must be from 0 to 23"),
        ({"schedules": {"a": DAILY | {"cron": "0 0 0 * *"}}}, "from 1 to 31"),
        ({"schedules": {"a": DAILY | {"cron": "0 0 * * monday"}}}, "the day of week"),
        ({"schedules": {"a": DAILY | {"cron": "0 22-2 * * *"}}}, "cannot wrap around"),
        ({"schedules": {"a": DAILY | {"cron": "0 0 1 * MON"}}}, "replace one of them"),
        ({"schedules": {"a": DAILY | {"zone": "Berlin"}}}, "such as 'Europe/Berlin'"),
        ({"schedules": {"a": DAILY | {"args": []}}}, "missing a required argument: 'value'"),
    ],
)
def test_wrong_option_fails_the_system_check(options: object, remedy: str) -> None:
    if isinstance(options, dict) and "schedules" in options:
        options |= {"url": "http://127.0.0.1:1"}
    with with_options(options), pytest.raises(CommandError, match=remedy):
        call_command("check")


@pytest.mark.parametrize("cron", ["*/15 9-17 * * mon-fri", "0 0 L-2 JAN,JUL *", "0 0 LW * *", "0 0 8 ? * MON#2"])
def test_valid_schedule_passes_the_system_check(cron: str) -> None:
    with with_options({"url": "http://127.0.0.1:1", "schedules": {"a": DAILY | {"cron": cron}}}):
        call_command("check")


def test_options_are_checked_before_any_task_is_imported() -> None:
    variables = {"TASK_OPTIONS": '{"URL": "x"}', "PYTHONPATH": f"{TESTS}:{TESTS.parent / 'src'}"}
    command = [sys.executable, "-m", "django", "check"]
    check = subprocess.run(command, env=os.environ | variables, capture_output=True, text=True, check=False)
    assert (check.returncode, "holdfast.E003" in check.stderr) == (1, True)


@pytest.mark.parametrize(
    "arguments", ["--queue=typo", "--backend=typo", "--concurrency=0", "--max-tasks=0", "--shutdown-timeout=-1"]
)
def test_wrong_argument_is_refused(site: Site, arguments: str) -> None:
    with pytest.raises(CommandError, match=r"typo|must be"):
        call_command("holdfast_worker", arguments)
