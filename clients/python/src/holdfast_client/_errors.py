from collections.abc import Mapping, Sequence
from typing import Any

from ._values import Duration, seconds


class HoldfastError(Exception):
    """A failed operation. `code` is a stable problem code, and `problem` has all fields of the server's response."""

    def __init__(self, message: str, code: str = "", status: int = 0, problem: Mapping[str, Any] | None = None) -> None:
        super().__init__(message)
        self.code = code
        self.status = status
        self.problem = problem or {}


class BusyError(HoldfastError):
    """Others still held the lock, the permits or the leadership when the wait ended."""


class GrantLostError(HoldfastError):
    """A lock, permits or leadership were lost before they were released."""


class NotAllowedError(HoldfastError):
    """The key is missing, invalid or lacks the permission."""


class UnavailableError(HoldfastError):
    """No node served the request in time. It had no effect."""


class ConfigurationError(UnavailableError):
    """No address leads to a trusted Holdfast node."""


class OutcomeUnknownError(HoldfastError):
    """A change got no definite response, and may have taken effect."""


class ClosedError(HoldfastError):
    """The client has been closed."""


class BatchError(HoldfastError):
    """Some messages or cache entries failed. `results` has the id or key of each, or its error, in order."""

    results: Sequence[str | HoldfastError] = ()


class RetryLaterError(Exception):
    """Raised by a handler to have its message redelivered after `delay` instead of the queue's backoff."""

    def __init__(self, delay: Duration) -> None:
        super().__init__(delay)
        self.delay = seconds("delay", delay)


class UnprocessableError(Exception):
    """Raised by a handler to make its message a dead letter without further attempts."""


OUTAGES = (UnavailableError, OutcomeUnknownError)

_TYPES: dict[str, type[HoldfastError]] = {
    **dict.fromkeys(("lock-held", "permits-exhausted", "election-taken", "wait-timeout"), BusyError),
    **dict.fromkeys(("lock-lost", "not-owner", "permits-lost", "leadership-lost", "session-gone"), GrantLostError),
    **dict.fromkeys(("unauthenticated", "forbidden"), NotAllowedError),
}


def from_problem(status: int, problem: Mapping[str, Any]) -> HoldfastError:
    code = problem.get("code", f"http-{status}")
    return _TYPES.get(code, HoldfastError)(problem.get("detail", code), code, status, problem)


def closed_error() -> ClosedError:
    return ClosedError("the client is closed; create another", "client-closed")
