import atexit
import functools
import logging
import os
import sys
from argparse import ArgumentParser
from contextlib import suppress
from typing import TYPE_CHECKING, Any

import django
from django.core.exceptions import ImproperlyConfigured
from django.core.management import BaseCommand, CommandError
from django.utils import autoreload

from .... import HoldfastError
from ...._blocking import run_workers
from ...._values import positive_int, seconds_or_unlimited

if TYPE_CHECKING:
    from ...tasks import HoldfastBackend


class Command(BaseCommand):  # type: ignore[misc]
    help = "Runs tasks from Holdfast until SIGTERM or Ctrl-C, and then finishes those that have started."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("--backend", default="default", help="The alias in TASKS.")
        parser.add_argument("--queue", action="append", help="A queue to serve; repeatable. By default, all of QUEUES.")
        parser.add_argument("--concurrency", type=int, default=1, help="How many tasks of each queue run at once.")
        parser.add_argument(
            "--shutdown-timeout", type=float, help="How many seconds to wait for running tasks. By default, no limit."
        )
        ending = parser.add_mutually_exclusive_group()
        ending.add_argument("--max-tasks", type=int, help="How many tasks to run before exiting. By default, no limit.")
        ending.add_argument("--reload", action="store_true", help="Restarts when the code changes; for development.")

    def execute(self, *args: object, **options: Any) -> Any:
        if options.get("reload"):  # includes the system checks, so that a faulty edit does not end the reloader
            return autoreload.run_with_reloader(super().execute, *args, **options)
        return super().execute(*args, **options)

    def handle(self, *args: object, **options: Any) -> None:
        backend = _backend(options["backend"])
        from ..._runner import TaskRunner  # these need Django 6
        from ..._schedules import Scheduler

        names = sorted(set(options["queue"] or backend.queues))
        if not names:
            raise CommandError("QUEUES is empty, so name the queues with --queue")
        if backend.queues and (unknown := set(names) - backend.queues):
            raise CommandError(f"the queue {min(unknown)!r} is not in QUEUES; use {', '.join(sorted(backend.queues))}")
        try:
            concurrency = positive_int("--concurrency", options["concurrency"])
            seconds_or_unlimited("--shutdown-timeout", options["shutdown_timeout"])
            tasks_max = None if options["max_tasks"] is None else positive_int("--max-tasks", options["max_tasks"])
            scheduler = Scheduler(backend.alias, backend.store, backend.schedules())
        except (ImproperlyConfigured, ValueError) as error:
            raise CommandError(error) from error

        runner, store = TaskRunner(backend, tasks_max), backend.store
        if options["reload"]:
            atexit.register(store.client.close)  # the reloader exits without a signal to the workers
        starts = [functools.partial(runner.serve, name, concurrency) for name in names]
        try:
            for name in names:
                store.prepare_queue(name)
            with suppress(KeyboardInterrupt), scheduler.running():
                if options["verbosity"]:
                    self.stdout.write(
                        f"Serving the queues {', '.join(names)}, each with a concurrency of {concurrency}."
                    )
                    self.stdout.flush()
                run_workers(starts, options["shutdown_timeout"])
        except HoldfastError as error:
            raise CommandError(error) from error
        if runner.running:
            self._abandon(len(runner.running))

    def _abandon(self, count: int) -> None:
        """Exits at once. A normal exit would wait for asynchronous tasks, and make them fail by closing executors."""
        self.stderr.write(f"Abandoning {count} running tasks, which another worker will repeat.")
        logging.shutdown()
        sys.stdout.flush()
        sys.stderr.flush()
        os._exit(1)


def _backend(alias: str) -> "HoldfastBackend":
    if django.VERSION < (6,):
        raise CommandError(f"tasks need Django 6, but this is {django.get_version()}; upgrade it")
    from django.tasks import task_backends

    from ...tasks import HoldfastBackend

    if alias not in task_backends.settings or not isinstance(backend := task_backends[alias], HoldfastBackend):
        raise CommandError(f"set the BACKEND of TASKS[{alias!r}] to holdfast_client.django.tasks.HoldfastBackend")
    return backend
