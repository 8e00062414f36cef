"""Converts names, durations, options and bodies to and from their form in the HTTP API."""

import json
import math
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import timedelta
from typing import Any, Protocol, TypeAlias, TypeVar
from urllib.parse import quote

Duration: TypeAlias = float | timedelta
"""A number is in seconds."""

Json: TypeAlias = dict[str, Any]

_RAW_TYPES = ("", "text/plain", "application/octet-stream")

_DURATIONS = re.compile(
    "backoff(_max)?|claim|deduplication|(lock_)?delay|keep_dead|min_hold|negative_ttl|per|stale_.+"
    "|catch_up|every|for|older_than|visibility|wait"
)


@dataclass(frozen=True)
class Content:
    """The exact bytes of a message or cache entry, with their media type."""

    data: bytes = field(repr=False)
    content_type: str

    def text(self) -> str:
        return self.data.decode()

    def json(self) -> Any:
        return json.loads(self.data)

    @property
    def value(self) -> Any:
        """Parsed JSON, a `str`, `bytes` or the result of the client's serializer, according to the media type."""
        media_type = _media_type(self)
        serializer = vars(self).get("_serializer")
        if serializer is not None and media_type not in _RAW_TYPES:
            return serializer.decode(Content(self.data, self.content_type))
        if media_type.endswith(("/json", "+json")):
            return self.json()
        return self.text() if media_type.startswith("text/") else self.data


class Serializer(Protocol):
    """Replaces JSON for messages and cache entries. Bytes and strings bypass it."""

    def encode(self, value: Any, /) -> Content:
        """Returns content with any media type except `text/plain` and `application/octet-stream`."""

    def decode(self, content: Content, /) -> Any:
        """Returns the value of content with any such media type. `content.value` is the default decoding."""


C = TypeVar("C", bound=Content)


def decoded_by(serializer: Serializer | None, content: C) -> C:
    """Attaches the serializer to new content. It is not a field, because it is no part of the data."""
    if serializer is not None:
        vars(content)["_serializer"] = serializer
    return content


def encode(value: object, serializer: Serializer | None = None) -> Content:
    if isinstance(value, Content):
        return value
    if isinstance(value, bytes | bytearray | memoryview):
        return Content(bytes(value), "application/octet-stream")
    if isinstance(value, str):
        return Content(value.encode(), "text/plain;charset=utf-8")
    if serializer is None:
        content = as_json(value)
        _check_keys(value)
        return content
    content = serializer.encode(value)
    if not isinstance(content, Content) or _media_type(content) in _RAW_TYPES:
        raise TypeError("a serializer must return a Content with its own media type, such as application/json")
    return content


def as_json(value: object) -> Content:
    text = json.dumps(value, separators=(",", ":"), ensure_ascii=False, allow_nan=False)
    return Content(text.encode(), "application/json")


def _media_type(content: Content) -> str:
    return content.content_type.partition(";")[0].strip().lower()


def _check_keys(value: object) -> None:
    """JSON would convert other keys to strings, under which the reader would not find their values."""
    if isinstance(value, dict):
        for key in value:
            if not isinstance(key, str):
                raise TypeError(f"the keys of a dict must be str, not {key!r}; convert them, or pass a serializer")
        value = list(value.values())
    if isinstance(value, list | tuple):
        for item in value:
            _check_keys(item)


def as_text(name: str, value: object) -> str:
    """Accepts strings, and values that have a textual form, such as numbers and UUIDs."""
    if isinstance(value, str):
        return value.encode().decode()  # yields the value of an enum member, and rejects lone surrogates
    if isinstance(value, bool):
        return json.dumps(value)
    if isinstance(value, int | float) or type(value).__str__ not in (object.__str__, bytes.__str__, bytearray.__str__):
        return str(value)
    raise TypeError(f"{name} must be a str, not {type(value).__name__}; convert or omit it")


def positive_int(name: str, value: int) -> int:
    if not isinstance(value, int) or value < 1:
        raise ValueError(f"{name} must be a positive integer, but is {value!r}")
    return value


def seconds_or_unlimited(name: str, duration: Duration | None) -> float:
    return math.inf if duration is None else seconds(name, duration)


def seconds(name: str, duration: Duration) -> float:
    value = duration.total_seconds() if isinstance(duration, timedelta) else duration
    if isinstance(value, bool) or not isinstance(value, int | float):
        raise TypeError(f"{name} must be a number of seconds or a timedelta, not {duration!r}")
    if not 0 <= value < math.inf:
        raise ValueError(f"{name} must be finite and not negative, but is {duration!r}")
    return value


def valid_name(name: str) -> str:
    if not isinstance(name, str):
        raise TypeError(f"a name or key must be a str, not {name!r}")
    if name in ("", ".", ".."):
        raise ValueError(f"{name!r} cannot be a name or key, because it would be removed from the URL")
    return name


def segment(name: str) -> str:
    return quote(valid_name(name), safe="")


def members(**options: Any) -> Json:
    """Returns options as the API names and formats them. The server rejects unknown ones."""
    return _members(options, keep_none=False)


def merge_patch(changes: Mapping[str, Any]) -> Json:
    """Like `members`, but keeps `None`, which restores a default."""
    return _members(changes, keep_none=True)


def _members(options: Mapping[str, Any], *, keep_none: bool) -> Json:
    result = {}
    for name, value in options.items():
        if value is None:
            if not keep_none:
                continue
        elif name in ("ttl", "lease"):
            value = _lifetime(name, value)
        elif _DURATIONS.fullmatch(name):
            value = _duration(name, value)
        elif isinstance(value, Mapping):
            value = dict(value) if name == "attributes" else _members(value, keep_none=keep_none)
        result[re.sub("_(.)", lambda match: match[1].upper(), name)] = value
    return result


def _duration(name: str, duration: Duration) -> str:
    millis = seconds(name, duration) * 1000
    return f"{max(1, round(millis)) if millis else 0}ms"  # zero can mean "unlimited"


def _lifetime(name: str, duration: Duration) -> str:
    """The API takes 0 for "never", but a computed 0 means that no time is left."""
    if duration == math.inf:
        return "0ms"
    if not seconds(name, duration):
        raise ValueError(f"{name} must be positive; skip the call if no time is left, or pass math.inf")
    return _duration(name, duration)
