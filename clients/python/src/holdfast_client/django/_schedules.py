"""Periodic tasks: their declarations in the settings, and the schedules in the cluster that follow them."""

import inspect
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from zoneinfo import ZoneInfo

from django.conf import settings
from django.tasks.exceptions import InvalidTask

from .. import HoldfastError, Leadership, NotAllowedError, ScheduleOptions
from .._runtime import block, log
from ._cron import checked_cron
from ._options import known_options, text_option
from ._records import Record, as_json, import_task
from ._store import TaskStore

_REPAIR_SECONDS = 60
_RETRY_SECONDS = 5


@dataclass(frozen=True)
class Declaration:
    message: Record
    options: ScheduleOptions


def declarations(alias: str, store: TaskStore, given: object) -> dict[str, Declaration]:
    """Returns the periodic tasks by name. Raises `ValueError` with the remedy if one is wrong."""
    if not isinstance(given, Mapping):
        raise ValueError("'schedules' must be a dict from names to declarations")
    if given and store.queue_settings.get("shards", 1) != 1:
        raise ValueError("'schedules' needs queues with one shard; remove 'shards', or use another alias")
    result = {}
    for name, declared in given.items():
        try:
            result[text_option("the name", name)] = _parse(alias, declared)
        except (InvalidTask, TypeError, ValueError) as error:
            raise ValueError(f"the schedule {name!r} is invalid: {error}") from error
    return result


def _parse(alias: str, given: object) -> Declaration:
    declared = known_options("it", given, ["task", "cron", "zone", "args", "kwargs", "overlap"])
    task = import_task(text_option("task", declared.get("task"))).using(backend=alias)
    args, kwargs = as_json("'args'", declared.get("args", [])), as_json("'kwargs'", declared.get("kwargs", {}))
    if not isinstance(args, list) or not isinstance(kwargs, dict):
        raise TypeError("'args' must be a list, and 'kwargs' a dict")
    inspect.signature(task.func).bind(*([None] if task.takes_context else []), *args, **kwargs)
    if (overlap := declared.get("overlap", "skip")) not in ("skip", "allow"):
        raise ValueError(f"'overlap' must be 'skip' or 'allow', but is {overlap!r}")
    message = Record(
        id="",
        path=declared["task"],
        args=args,
        kwargs=kwargs,
        queue_name=task.queue_name,
        priority=task.priority,
        run_after=None,
        enqueued_at="",
    )
    cron, zone = (
        checked_cron(text_option("cron", declared.get("cron"))),
        _zone(declared.get("zone", settings.TIME_ZONE)),
    )
    return Declaration(message, {"cron": cron, "zone": zone, "overlap": overlap, "priority": message.level})


def _zone(given: object) -> ZoneInfo:
    try:
        return given if isinstance(given, ZoneInfo) else ZoneInfo(text_option("zone", given))
    except (KeyError, OSError) as error:
        raise ValueError(f"the zone {given!r} is unknown; use a name such as 'Europe/Berlin'") from error


class Scheduler:
    """Makes the schedules in the cluster match the declarations.

    Only the elected worker does that. Otherwise, the old and new workers of a deployment would undo each other's work.
    """

    def __init__(self, alias: str, store: TaskStore, declared: Mapping[str, Declaration]) -> None:
        self._store, self._context = store, store.client._inner._context
        self._owner = store.prefix + alias
        self._declared = {f"{self._owner}:{name}": each for name, each in declared.items()}

    @contextmanager
    def running(self) -> Iterator[None]:
        """Raises `HoldfastError` if the cluster would refuse a declaration."""
        if not self._has_work():
            yield  # the site's key may have no rule for elections
            return
        for name, each in self._declared.items():
            self._verify(name, each)
        with self._store.client.election(self._owner).participate(self._lead):
            yield

    def _has_work(self) -> bool:
        try:
            return bool(self._declared or self._existing())
        except NotAllowedError:  # with a key for single queues, no worker could have declared a schedule
            return False

    def _verify(self, name: str, declaration: Declaration) -> None:
        self._store.create_queue(declaration.message.queue_name)
        queue = self._store.queue(declaration.message.queue_name)._inner
        request = queue._schedule_request(name, vars(declaration.message), declaration.options)
        request.headers = {"If-Match": f'"{2**62}"'}  # no schedule has this version, so nothing changes
        request.accept = ("version-differs", "schedule-unknown")
        try:
            block(self._context.json(request))
        except HoldfastError as error:
            raise HoldfastError(f"cannot declare the schedule {name}: {error}", error.code, error.status) from error

    def _lead(self, term: Leadership) -> None:
        pause = 0
        while not term.cancelled.wait(pause):
            try:
                self._apply()
                pause = _REPAIR_SECONDS
            except HoldfastError as error:
                log.warning("cannot update the schedules of %s: %s", self._owner, error)
                pause = _RETRY_SECONDS

    def _apply(self) -> None:
        """Removes first, so that a renamed declaration never exists twice."""
        for queue_name, name in self._existing():
            if name not in self._declared or self._declared[name].message.queue_name != queue_name:
                self._store.queue(queue_name).unschedule(name)
        for name, each in self._declared.items():
            self._store.create_queue(each.message.queue_name)
            self._store.queue(each.message.queue_name).schedule(name, vars(each.message), **each.options)

    def _existing(self) -> list[tuple[str, str]]:
        """Returns the queues and names of this backend's schedules."""
        prefix = self._store.prefix
        return [
            (row["queue"].removeprefix(prefix), row["schedule"])
            for row in block(self._context.rows("schedules", prefix=prefix))
            if row["schedule"].startswith(f"{self._owner}:")
        ]
