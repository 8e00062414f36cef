"""Converts names, durations, options and bodies to and from their form in the HTTP API."""

import json
import math
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import timedelta
from typing import Any, TypeAlias
from urllib.parse import quote

Duration: TypeAlias = float | timedelta
"""A number is in seconds."""

Json: TypeAlias = dict[str, Any]

_DURATIONS = re.compile(
    "backoff(_max)?|claim|deduplication|(lock_)?delay|keep_dead|lease|min_hold|per|stale_.+|(negative_)?ttl"
    "|visibility|wait"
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
        """Parsed JSON, a `str` or `bytes`, according to the media type."""
        media_type = self.content_type.partition(";")[0].strip().lower()
        if media_type.endswith(("/json", "+json")):
            return self.json()
        return self.text() if media_type.startswith("text/") else self.data


def encode(value: object) -> Content:
    if isinstance(value, Content):
        return value
    if isinstance(value, bytes | bytearray | memoryview):
        return Content(bytes(value), "application/octet-stream")
    if isinstance(value, str):
        return Content(value.encode(), "text/plain;charset=utf-8")
    text = json.dumps(value, separators=(",", ":"), ensure_ascii=False, allow_nan=False)
    return Content(text.encode(), "application/json")


def seconds(name: str, duration: Duration) -> float:
    value = duration.total_seconds() if isinstance(duration, timedelta) else duration
    if isinstance(value, bool) or not isinstance(value, int | float):
        raise TypeError(f"{name} must be a number of seconds or a timedelta, not {duration!r}")
    if not 0 <= value < math.inf:
        raise ValueError(f"{name} must be finite and not negative, but is {duration!r}")
    return value


def segment(name: str) -> str:
    if not isinstance(name, str):
        raise TypeError(f"a name or key must be a str, not {name!r}")
    if name in ("", ".", ".."):
        raise ValueError(f"{name!r} cannot be a name or key, because it would be removed from the URL")
    return quote(name, safe="")


def members(**options: Any) -> Json:
    """Returns options as the API names and formats them. The server rejects unknown ones."""
    result = {}
    for name, value in options.items():
        if value is None:
            continue
        if _DURATIONS.fullmatch(name):
            millis = seconds(name, value) * 1000
            value = f"{max(1, round(millis)) if millis else 0}ms"  # zero can mean "unlimited"
        elif isinstance(value, Mapping):
            value = dict(value) if name == "attributes" else members(**value)
        result[re.sub("_(.)", lambda match: match[1].upper(), name)] = value
    return result
