"""Checks the optional filters of purges and redrives, which select every message if they are lost."""

import functools
from collections.abc import Callable

from ._runtime import Coro, P, T, log

_FILTERS = ("states", "older_than", "group", "reason", "ids")


def checking_filters(method: Callable[P, Coro[T]]) -> Callable[P, Coro[T]]:
    """Only a wrapper can tell a filter that is omitted from one whose value is `None`, perhaps by accident."""

    @functools.wraps(method)
    async def call(*args: P.args, **kwargs: P.kwargs) -> T:
        if kwargs.get("reason") == "":
            raise ValueError("reason must not be empty, because every text has that prefix; omit it to redrive all")
        for name in _FILTERS:
            if name in kwargs and kwargs[name] is None:
                log.warning(
                    "%s is None, so it does not restrict %s; omit it if that is intended", name, method.__name__
                )
        return await method(*args, **kwargs)

    return call
