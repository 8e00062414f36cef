"""Checks the optional filters of purges and redrives, which select every message if they are lost."""

import functools
from collections.abc import Callable

from ._runtime import Coro, P, T

_FILTERS = ("states", "older_than", "group", "reason", "ids")


def checking_filters(method: Callable[P, Coro[T]]) -> Callable[P, Coro[T]]:
    """Only a wrapper can tell a filter that is omitted from one whose value is `None`, perhaps by accident."""

    @functools.wraps(method)
    async def call(*args: P.args, **kwargs: P.kwargs) -> T:
        if kwargs.get("reason") == "":
            raise ValueError("reason must not be empty, because every text has that prefix; omit it to redrive all")
        for name in _FILTERS:
            if name in kwargs and kwargs[name] is None:
                raise TypeError(f"{name} must not be None; omit it to call {method.__name__} without this filter")
        return await method(*args, **kwargs)

    return call
