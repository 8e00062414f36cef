"""Validates the options of the backends, and shares their clients."""

import math
from collections.abc import Callable, Collection, Mapping
from typing import Any, Literal, TypeVar, get_args, get_origin, get_type_hints, is_typeddict

from django.core.exceptions import ImproperlyConfigured

from .. import ClientOptions, HoldfastError
from .._values import members

T = TypeVar("T")

LIFETIME_MAX = 365 * 24 * 3600
CLIENT_OPTIONS = [name for name in ClientOptions.__annotations__ if name != "serializer"]

_shared: list[tuple[object, Any]] = []


def shared(build: Callable[..., T], *arguments: object) -> T:
    """Builds one object per process for equal arguments, because Django builds a backend for each thread or request."""
    key = build, arguments  # not hashable
    if all(known != key for known, _ in _shared):
        try:
            _shared.append((key, build(*arguments)))
        except (TypeError, ValueError, OSError) as error:
            raise ImproperlyConfigured(f"invalid options for Holdfast: {error}") from error
    result: T = next(built for known, built in _shared if known == key)  # the first, if threads have raced
    return result


def known_options(kind: str, given: object, names: Collection[str]) -> dict[str, Any]:
    if not isinstance(given, Mapping):
        raise TypeError(f"{kind} must be a dict, but is a {type(given).__name__}")
    if unknown := [name for name in given if name not in names]:
        raise ValueError(f"{kind} cannot have {unknown[0]!r}; remove it, or use one of {', '.join(names)}")
    return dict(given)


def creation_settings(option: str, given: object, declaration: type, names: Collection[str]) -> Any:
    """Checks the names and types of the settings of a cache or queue. The server checks their ranges."""
    settings, hints = known_options(repr(option), given, names), get_type_hints(declaration)
    for name, value in settings.items():
        if get_origin(hints[name]) is Literal and value not in get_args(hints[name]):
            raise ValueError(f"{name} must be one of {get_args(hints[name])}, but is {value!r}")
        if hints[name] is int and (type(value) is not int or value < 0):
            raise ValueError(f"{name} must be an integer of at least 0, but is {value!r}")
        if is_typeddict(hints[name]):
            creation_settings(name, value, hints[name], hints[name].__annotations__)
    members(**settings)  # checks the durations
    return settings


def text_option(option: str, value: object) -> str:
    if not isinstance(value, str) or not value:
        raise ValueError(f"{option!r} must be a string that is not empty, but is {value!r}")
    return value


def lifetime(timeout: float | None) -> float | None:
    """Converts a timeout of Django to the client's `ttl`. Returns None if it expires at once."""
    if timeout is None:
        return math.inf
    return min(float(timeout), LIFETIME_MAX) if float(timeout) > 0 else None


def creating(call: Callable[[], T], missing_code: str, create: Callable[[], object]) -> T:
    """Repeats the call once after creating its cache or queue, if that does not exist."""
    try:
        return call()
    except HoldfastError as error:
        if error.code != missing_code:
            raise
    create()
    return call()
