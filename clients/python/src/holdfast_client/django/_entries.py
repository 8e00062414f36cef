"""Converts the keys and values of Django's cache to and from their stored form."""

import pickle
import re
import zlib
from collections.abc import Callable
from typing import Any

from .._entries import DIGEST_MARKER, KEY_BYTES_MAX, VALUE_BYTES_MAX, digest

PREFIX_BYTES_MAX = 400
"""How much of a key precedes its digest, so that a deletion by prefix finds it."""

_UNSENDABLE = re.compile("[\0\ud800-\udfff]")
_AMBIGUOUS = re.compile(rf"\.{{0,2}}\Z|{DIGEST_MARKER}")


def stored_key(text: str) -> str:
    """Replaces the end of a key by a digest if the client would refuse the key, or could confuse it with a digest."""
    data = text.encode(errors="surrogatepass")
    if "django.contrib.sessions." in text:
        return digest(data)  # it contains the cookie, and keys appear in errors, access logs and the audit trail
    if len(data) > KEY_BYTES_MAX or _UNSENDABLE.search(text) or _AMBIGUOUS.match(text):
        return visible_part(text) + digest(data)
    return text


def visible_part(text: str) -> str:
    """Returns the part of a key with which its stored form is certain to begin."""
    return _UNSENDABLE.split(text, maxsplit=1)[0].encode()[:PREFIX_BYTES_MAX].decode(errors="ignore")


def encode(value: object) -> str | bytes:
    """Stores integers as text, which the server can increment. Compresses only what would not fit otherwise."""
    if type(value) is int and -(2**63) <= value < 2**63:
        return str(value)
    data = pickle.dumps(value, pickle.HIGHEST_PROTOCOL)
    if len(data) <= VALUE_BYTES_MAX:
        return data
    return pickle.dumps(_Call(pickle.loads, _Call(zlib.decompress, zlib.compress(data, 1))), pickle.HIGHEST_PROTOCOL)


def decode(data: str | bytes) -> Any:
    return pickle.loads(data) if isinstance(data, bytes) and data.startswith(pickle.PROTO) else int(data)


class _Call:
    """Is unpickled as the result of a call, so that a compressed value is an ordinary pickle to every reader."""

    def __init__(self, function: Callable[[bytes], object], argument: object) -> None:
        self._reduction = function, (argument,)

    def __reduce__(self) -> tuple[Any, ...]:
        return self._reduction
