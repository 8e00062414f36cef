"""Converts the keys and entries of caches to and from their form in the HTTP API."""

import base64
import hashlib
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from urllib.parse import quote

from ._copy_table import Copy
from ._errors import HoldfastError, from_problem
from ._http import Response
from ._outgoing import batches, json_size
from ._transport import Request
from ._values import Content, Duration, Json, Serializer, decoded_by, members, valid_name

MISSES = ("entry-unknown", "entry-absent")
DIGEST_MARKER = "sha256:"
KEY_BYTES_MAX = 512
VALUE_BYTES_MAX = 1024 * 1024

BATCH_MAX = 1000
"""So many keys also fit into one request, whatever their characters."""


@dataclass(frozen=True)
class Entry(Content):
    version: int
    stale: bool = False


def digest(key: bytes) -> str:
    return DIGEST_MARKER + hashlib.sha256(key).hexdigest()


def stored_key(key: str) -> str:
    """Replaces a key that the server would refuse with its digest, exactly as the Spring Boot starter does."""
    data = valid_name(key).encode()
    return digest(data) if len(data) > KEY_BYTES_MAX or "\0" in key else key


def stored_keys(keys: Iterable[str]) -> dict[str, str]:
    if isinstance(keys, str):
        raise TypeError(f"keys must be a list of strings, not the single string {keys!r}")
    return {key: stored_key(key) for key in keys}


def entry_path(cache_path: str, key: str) -> str:
    """Leaves colons, which many keys have, unencoded. A node is faster on a path that needs no decoding."""
    return f"{cache_path}/entries/{quote(stored_key(key), safe=':')}"


def checked_tags(tags: Sequence[str]) -> list[str]:
    tags = tags if isinstance(tags, str) else list(tags)  # the check would exhaust an iterator
    if isinstance(tags, str) or not all(isinstance(tag, str) and tag.isprintable() for tag in tags):
        raise ValueError(f"tags must be a list of printable strings, not {tags!r}")
    return tags


def entry_of(serializer: Serializer | None, response: Response) -> Entry | None:
    if response.status >= 300:
        return None
    headers = response.headers
    stale = "detail=stale" in headers.get("cache-status", "")
    return decoded_by(serializer, Entry(response.content, headers.get("content-type", ""), version_of(response), stale))


def version_of(response: Response) -> int:
    return int(response.headers["etag"].removeprefix("W/").strip('"'))


def entry_of_row(serializer: Serializer | None, row: Json, stale: bool) -> Entry:
    entry = Entry(base64.b64decode(row["value"]), row.get("contentType") or "", int(row["version"]), stale)
    return decoded_by(serializer, entry)


def entry_of_item(serializer: Serializer | None, item: Json) -> Entry:
    """Converts a successful item of a batch."""
    remaining = item.get("remainingMillis")
    return entry_of_row(serializer, item, remaining is not None and remaining <= 0)


def oversized(contents: dict[str, Content]) -> dict[str, HoldfastError]:
    """Refuses what a node would. In a batch, such a value would make the connection await a rejection in vain."""
    problem = {
        "code": "body-too-large",
        "detail": f"a value must have at most {VALUE_BYTES_MAX} bytes; reduce its size",
    }
    return {key: from_problem(413, problem) for key, each in contents.items() if len(each.data) > VALUE_BYTES_MAX}


def put_batches(contents: dict[str, Content], ttl: Duration | None, tags: Sequence[str]) -> Iterator[list[Json]]:
    shared = members(value_encoding="base64", ttl=ttl, tags=checked_tags(tags))
    items = [
        {"key": key, "value": base64.b64encode(content.data).decode(), "contentType": content.content_type, **shared}
        for key, content in contents.items()
    ]
    # Encoding each item only for its size would double the work. The limit of a request leaves room for escapes.
    fixed = json_size({"key": "", "value": "", "contentType": "", **shared})
    return batches(items, BATCH_MAX, lambda item: fixed + len(item["key"] + item["contentType"]) + len(item["value"]))


def delete_batches(stored: Iterable[str]) -> list[list[Json]]:
    items = [{"key": key} for key in stored]
    return [items[at : at + BATCH_MAX] for at in range(0, len(items), BATCH_MAX)]


class BatchRead:
    """Yields the requests that read some keys, and collects the entries of their responses."""

    def __init__(self, cache_path: str, keys: Iterable[str], serializer: Serializer | None) -> None:
        self._path, self._serializer = f"{cache_path}/entries/batch-get", serializer
        self._stored = stored_keys(keys)
        self.requested = list(self._stored)
        """The keys that are not omitted."""
        self._pending = list(dict.fromkeys(self._stored.values()))
        self._found: dict[str, Entry] = {}

    def omit(self, copies: Mapping[str, Copy]) -> None:
        """Takes the results for some keys, which then need no request."""
        stored = {self._stored[key]: copy.entry for key, copy in copies.items()}
        self.requested = [key for key in self.requested if self._stored[key] not in stored]
        self._pending = [key for key in self._pending if key not in stored]
        self._found |= {key: entry for key, entry in stored.items() if entry}

    def requests(self) -> Iterator[Request]:
        while self._pending:
            keys, self._pending = self._pending[:BATCH_MAX], self._pending[BATCH_MAX:]
            yield Request("POST", self._path, {"keys": keys, "base64": True}, read_only=True, entries=keys)

    def add(self, response: Response) -> None:
        for item in response.json()["items"]:
            if item["status"] < 300:
                self._found[item["key"]] = entry_of_item(self._serializer, item)
            elif item["code"] == "body-too-large":  # the response was full
                self._pending.append(item["key"])
            elif item["code"] not in MISSES:
                raise from_problem(item["status"], item)

    def entries(self) -> dict[str, Entry]:
        return {key: self._found[stored] for key, stored in self._stored.items() if stored in self._found}
