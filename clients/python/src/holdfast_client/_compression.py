"""Decodes the responses that a proxy has compressed, although the client does not ask for that."""

import gzip
import io
import zlib
from collections.abc import Callable
from contextlib import suppress
from importlib import import_module
from typing import Any


def decompress(content: bytes, content_encoding: str) -> bytes:
    """Undoes the codings, last first. Other names, such as `identity` or a misplaced charset, change nothing."""
    for coding in reversed(content_encoding.lower().split(",")):
        if content and (decoder := _DECODERS.get(coding.strip())):
            try:
                content = decoder(content)
            except Exception as error:  # each library has its own type
                raise ConnectionError(f"cannot decode the Content-Encoding {coding.strip()}: {error}") from None
    return content


def _inflate(content: bytes) -> bytes:
    try:
        return zlib.decompress(content)
    except zlib.error:  # some servers omit the zlib header
        return zlib.decompress(content, -zlib.MAX_WBITS)


def _library(*names: str) -> Any:
    for name in names:
        with suppress(ImportError):
            return import_module(name)
    raise ImportError(f"install {names[0]}, or make the proxy obey Accept-Encoding")


_DECODERS: dict[str, Callable[[bytes], bytes]] = {
    "gzip": gzip.decompress,
    "x-gzip": gzip.decompress,
    "deflate": _inflate,
    "br": lambda content: _library("brotli", "brotlicffi").decompress(content),
    "zstd": lambda content: _library("zstandard", "compression.zstd").open(io.BytesIO(content)).read(),
}
