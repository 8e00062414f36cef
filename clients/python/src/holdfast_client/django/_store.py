"""The state of tasks in the cluster: a message in a queue, and a record in a cache."""

from .. import Entry, Holdfast, HoldfastError, MessageStatus, Queue, QueueSettings
from .._runtime import block
from .._values import encode, seconds
from ._options import CLIENT_OPTIONS, LIFETIME_MAX, creating, creation_settings, known_options, text_option
from ._records import VERSION_FIELD, Record
from ._target import LazyCache
from ._writes import RecordWriter, Write

_RESULT_SECONDS = 24 * 3600
_UNFINISHED_SECONDS = 7 * 24 * 3600
_QUEUE_DEFAULTS = {"backoff": 10}
"""With five failures, a task that only the new version has can wait for a deployment of about two minutes."""

_QUEUE_SETTINGS = (
    *("shards", "visibility", "failures_max", "attempts_max", "backoff", "backoff_max"),
    *("keep_dead", "messages_max", "bytes_max", "in_flight_max", "rate"),
)


class TaskStore:
    """The queues of a backend, and the cache of its records."""

    def __init__(self, given: object) -> None:
        options = known_options(
            "OPTIONS", given, ["url", "prefix", "queue", "result_ttl", "schedules", *CLIENT_OPTIONS]
        )
        options.pop("schedules", None)
        self.prefix = text_option("prefix", options.pop("prefix", "django."))
        settings = creation_settings("queue", options.pop("queue", {}), QueueSettings, _QUEUE_SETTINGS)
        self.queue_settings = settings if "backoff_max" in settings else _QUEUE_DEFAULTS | settings
        self._result_ttl = seconds("result_ttl", options.pop("result_ttl", _RESULT_SECONDS))
        if not 0 < self._result_ttl <= LIFETIME_MAX:
            raise ValueError(f"result_ttl must be positive and at most 365 days, but is {self._result_ttl} seconds")
        self.client = Holdfast(options.pop("url", None), **options)
        self._records = LazyCache(self.client, f"{self.prefix}results", {"eviction": "none"})
        self._writer = RecordWriter(self._records.cache._inner)
        self._queues: dict[str, Queue] = {}

    def queue(self, name: str) -> Queue:
        """Returns the same handle each time, because it remembers the queue's leader."""
        return self._queues.get(name) or self._queues.setdefault(name, self.client.queue(self.prefix + name))

    def create_queue(self, name: str) -> None:
        self.queue(name).create(**self.queue_settings)

    def prepare_queue(self, name: str) -> None:
        """Also gives an existing queue the `failures_max` against which the retries of tasks were checked."""
        self.create_queue(name)
        if "failures_max" in self.queue_settings:
            self.queue(name).update(failures_max=self.queue_settings["failures_max"])

    def send(self, record: Record, version: int | None, delay: float) -> None:
        """The version of the stored record lets a worker replace it without reading it."""
        name = record.queue_name
        body = vars(record) | {VERSION_FIELD: version and str(version)}
        creating(
            lambda: self.queue(name).send(body, priority=record.level, delay=delay or None),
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
        return self._records.call(lambda cache: cache.get(task_id))

    def write(self, record: Record, replaced: int | None, delay: float = 0) -> int | None:
        """Returns the new version, or None if the stored record no longer has the version `replaced`."""
        write = self._as_write(record, replaced, delay)
        return self._records.call(lambda _: block(self._writer.write_alone(write)))

    def try_write(self, record: Record, replaced: int) -> int | None:
        """Like `write`, but shares a request with other threads, and returns None after any failure."""
        return block(self._writer.write_shared(self._as_write(record, replaced, 0)))

    def _as_write(self, record: Record, replaced: int | None, delay: float) -> Write:
        ttl = self._result_ttl if record.finished else delay + max(self._result_ttl, _UNFINISHED_SECONDS)
        return Write(record.id, encode(vars(record)), min(ttl, LIFETIME_MAX), replaced)

    def delete(self, task_id: str) -> None:
        self._records.cache.delete(task_id)
