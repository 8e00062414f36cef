import os
import re
import ssl
from collections.abc import Callable, Sequence
from contextlib import suppress
from importlib import import_module
from pathlib import Path
from typing import TypedDict, cast
from urllib.parse import urlsplit

from ._runtime import log
from ._values import Duration, Serializer, positive_int, seconds


class ClientOptions(TypedDict, total=False):
    key: str | Callable[[], str] | None
    """An API key or token, or a function that is called for each request. The default is `HOLDFAST_KEY`."""
    key_file: str | os.PathLike[str] | None
    """A file with the key or token, which is read for each request."""
    tls: ssl.SSLContext | bool | str | os.PathLike[str] | None
    """A context, the path of the authorities to trust, or `True` for the public ones and `HOLDFAST_CA`.

    By default, the authority in the file `HOLDFAST_CA` is trusted, or else those of the system.
    """
    session_name: str
    session_ttl: Duration
    """How soon the locks of a dead process are released. The default is 15 seconds."""
    lock_delay: Duration
    """How long a lost lock stays unavailable to others."""
    request_timeout: Duration
    """How long a request is retried. The default is 15 seconds."""
    cache_timeout: Duration | None
    """A shorter limit for the entries of caches. If it is set, `get_or_load` bypasses an unavailable cache.

    After a timeout, the other calls of that cache fail immediately until it responds again.
    """
    requests_max: int
    """How many calls are sent at once, while the others wait for their turn. The default is 32."""
    local_copy_bytes: int
    """The memory for the local copies of all caches. The default is 64 MiB."""
    serializer: Serializer | None
    """Replaces JSON for the values of messages and cache entries."""


class Config:
    """The validated options of a client."""

    def __init__(self, url: str | Sequence[str] | None, options: ClientOptions) -> None:
        if unknown := options.keys() - ClientOptions.__optional_keys__:
            raise TypeError(f"unknown option {min(unknown)}; use {', '.join(ClientOptions.__annotations__)}")
        if url is None:
            url = os.environ.get("HOLDFAST_URL")
        if not url:
            raise ValueError("pass the addresses of the nodes, such as http://127.0.0.1:8081, or set HOLDFAST_URL")
        self.urls = [_address(each.strip()) for each in (url.split(",") if isinstance(url, str) else url)]
        self.key = _key_source(options)
        self.key_may_block = callable(options.get("key"))
        self.tls = _tls_context(options.get("tls"), self.urls)
        self.session_name = options.get("session_name", "python")
        self.session_ttl = seconds("session_ttl", options.get("session_ttl", 15))
        self.lock_delay = seconds("lock_delay", options.get("lock_delay", 0))
        self.timeout = seconds("request_timeout", options.get("request_timeout", 15))
        cache_timeout = options.get("cache_timeout")
        self.cache_timeout = None if cache_timeout is None else seconds("cache_timeout", cache_timeout)
        self.requests_max = positive_int("requests_max", options.get("requests_max", 32))
        self.copy_bytes = positive_int("local_copy_bytes", options.get("local_copy_bytes", 64 * 1024 * 1024))
        self.serializer = options.get("serializer")
        if self.serializer is not None and not all(hasattr(self.serializer, name) for name in ("encode", "decode")):
            raise TypeError(f"serializer must have the methods encode and decode, but is {self.serializer!r}")
        if not 2 <= self.session_ttl <= 3600:
            raise ValueError(f"session_ttl must be 2 to 3600 seconds, but is {self.session_ttl}")
        if not self.timeout:
            raise ValueError("request_timeout must be positive")
        if self.cache_timeout is not None and not 0 < self.cache_timeout <= self.timeout:
            raise ValueError(f"cache_timeout must be positive and at most request_timeout, but is {self.cache_timeout}")


def _address(url: str) -> str:
    if re.search("[@?#]", url):
        raise ValueError("an address cannot have credentials, a query or a fragment; pass a key as key=")
    parts = urlsplit(url)
    if parts.scheme not in ("http", "https") or not parts.hostname or parts.port == 0 or "/api/v1" in parts.path:
        raise ValueError(f"the address {url!r} must have the form http[s]://HOST:PORT, optionally with a proxy's path")
    return parts.geturl().rstrip("/")


def _tls_context(option: object, urls: list[str]) -> ssl.SSLContext:
    if hasattr(option, "wrap_bio"):  # gevent replaces the class, so `isinstance` would refuse an older context
        return cast(ssl.SSLContext, option)
    if not any(url.startswith("https:") for url in urls):
        return ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)  # loading the authorities is slow
    if option is True:
        return _public_authorities()
    if option and isinstance(option, str | os.PathLike):
        return _trusting("tls", os.fspath(option))
    if option:
        raise TypeError(f"tls must be an ssl.SSLContext, the path of an authority or True, but is {option!r}")
    if option is False:
        raise ValueError("tls=False cannot disable TLS or its verification; use http:// addresses, or pass a context")
    return _trusting("HOLDFAST_CA", os.environ.get("HOLDFAST_CA") or None)


def _trusting(setting: str, path: str | None) -> ssl.SSLContext:
    try:
        if path and os.path.isdir(path):
            return ssl.create_default_context(capath=path)
        return ssl.create_default_context(cafile=path)
    except OSError as error:
        raise ValueError(f"{setting} must name a PEM certificate, but {path} fails: {error}") from error


def _public_authorities() -> ssl.SSLContext:
    context = _trusting("HOLDFAST_CA", None)
    if not (os.environ.get("SSL_CERT_FILE") or os.environ.get("SSL_CERT_DIR")):
        with suppress(ImportError):  # some installations of Python have no other authorities
            context.load_verify_locations(import_module("certifi").where())
    if authority := os.environ.get("HOLDFAST_CA"):
        try:
            context.load_verify_locations(authority)
        except OSError as error:
            log.warning("cannot read the certificates in HOLDFAST_CA: %s", error)
    return context


def _checked(key: str) -> str:
    if not re.fullmatch("[!-~]+", key.strip()):
        raise ValueError("the key must be one line of ASCII characters without spaces")
    return key.strip()


def _key_source(options: ClientOptions) -> str | Callable[[], str]:
    key, file = options.get("key"), options.get("key_file")
    if file is None:
        if callable(key):
            return lambda: _checked(key())
        fixed = os.environ.get("HOLDFAST_KEY", "") if key is None else key
        return fixed and _checked(fixed)
    if key is not None:
        raise ValueError("pass either key or key_file, not both")
    path = Path(file).absolute()
    latest = _checked(path.read_text())

    def read() -> str:
        nonlocal latest
        with suppress(OSError, ValueError):  # the file may be missing or empty while it is replaced
            latest = _checked(path.read_text())
        return latest

    return read
