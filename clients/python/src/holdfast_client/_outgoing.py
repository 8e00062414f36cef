"""Validates and encodes messages in the same way for single sends and for batches."""

import base64
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from copy import deepcopy
from typing import Any, TypedDict, Unpack

from ._delivery import BATCH_MAX
from ._values import Content, Duration, Json, Serializer, as_json, as_text, encode, members

_BATCH_BYTES = 512 * 1024


class SendOptions(TypedDict, total=False):
    group: str | None
    deduplication_id: str | None
    priority: int | None
    delay: Duration | None
    ttl: Duration | None
    attributes: Mapping[str, str] | None


class Outgoing:
    """A message of a batch, with its own options."""

    def __init__(self, body: object, **options: Unpack[SendOptions]) -> None:
        # The caller may reuse the body, but only `send_all` knows how to encode it.
        try:
            self._body = self._snapshot = deepcopy(body)
        except Exception:
            self._body = self._snapshot = body
            with suppress(TypeError, ValueError):  # a serializer may accept it; otherwise `send_all` raises the error
                self._snapshot = encode(body)
        self._options = message_options(options)


def message_options(options: Mapping[str, Any]) -> Json:
    result = members(**options)
    for name in result.keys() & {"group", "deduplicationId", "subject"}:
        result[name] = as_text(name, result[name])
    if "attributes" in result:
        if not isinstance(given := result["attributes"], dict):
            raise TypeError(f"attributes must be a mapping, not {type(given).__name__}")
        result["attributes"] = {
            as_text("the name of an attribute", name).lower(): as_text(f"the attribute {name}", value)
            for name, value in given.items()
        }
        if len(result["attributes"]) < len(given):
            raise ValueError("the names of attributes must differ in more than case")
    return result


def as_query(options: Json) -> Json:
    query = dict(options)
    attributes = query.pop("attributes", {})
    return query | {f"attribute.{name}": value for name, value in attributes.items()}


def as_item(content: Content, options: Json) -> Json:
    return {"base64": base64.b64encode(content.data).decode(), "contentType": content.content_type, **options}


def as_items(messages: Iterable[object], serializer: Serializer | None) -> list[Json]:
    if isinstance(messages, str | bytes | bytearray | memoryview | Mapping):
        raise TypeError("send_all takes a list of messages; use send for one")
    items = []
    for message in messages:
        body, options = message, {}
        if isinstance(message, Outgoing):
            body, options = message._snapshot if serializer is None else message._body, message._options
        items.append(as_item(encode(body, serializer), options))
    return items


def json_size(item: Json) -> int:
    return len(as_json(item).data)


def batches(
    items: list[Json], count_max: int = BATCH_MAX, size_of: Callable[[Json], int] = json_size
) -> Iterator[list[Json]]:
    batch: list[Json] = []
    total = 0
    for item in items:
        size = size_of(item)
        if batch and (len(batch) == count_max or total + size > _BATCH_BYTES):
            yield batch
            batch, total = [], 0
        batch.append(item)
        total += size
    if batch:
        yield batch
