"""Scenarios for caches."""

import hashlib
import random

from recording import Recording

YEAR_SECONDS = 365 * 24 * 3600
LIFETIME = {"Cache-Control": f"max-age={YEAR_SECONDS}, stale-while-revalidate={YEAR_SECONDS}, stale-if-error=60"}


def create(api: Recording, name: str, **settings: object) -> str:
    """Creates a cache whose entries do not expire, expects its definition to survive, and returns its path."""
    cache = f"/caches/{name}"
    version = api.call(f"PUT {cache}", {"ttl": "0s", "jitter": 5, **settings})["version"]
    api.expect(f"definition of {name}", f"GET {cache}").fields(**settings, version=version, jitterPercent=5)
    return cache


def values(api: Recording) -> None:
    cache = create(api, "assets", maxBytes=50_000_000)
    for key, content_type, body in (
        ("small", "application/json", b'{"width":640}'),
        ("compressible", "text/plain", b"one more line\n" * 5000),
        ("r%C3%A5%2Fnoise", "image/tiff", random.Random(1).randbytes(20_000)),
    ):
        headers = {"Content-Type": content_type, "Cache-Tag": "public static"}
        etag = api.exchange(f"PUT {cache}/entries/{key}", body, headers=headers | LIFETIME).headers["ETag"]
        entry = api.expect(f"entry of type {content_type}", f"GET {cache}/entries/{key}")
        entry.text(f"sha256:{hashlib.sha256(body).hexdigest()}", f"header:ETag: {etag}")
        entry.text(*(f"header:{name}: {value}" for name, value in headers.items()))


def invalidation(api: Recording) -> None:
    cache = create(api, "pages", clientCopies=True, eviction="use")
    for key in ("hard", "soft", "removed"):
        api.call(f"PUT {cache}/entries/{key}", {"page": key}, headers=LIFETIME | {"Cache-Tag": key})
    for mode in ("hard", "soft"):
        api.call(f"POST {cache}/purge", {"tags": [mode], "mode": mode})
    api.call(f"DELETE {cache}/entries/removed")
    api.call(f"PUT {cache}/entries/absent?absent=true", headers={"Cache-Control": f"max-age={YEAR_SECONDS}"})
    api.call("PUT /caches/removed", {})
    api.call("DELETE /caches/removed")

    api.expect("hard purge", f"GET {cache}/entries/hard", status=404).fields(code="entry-unknown")
    api.expect("soft purge", f"GET {cache}/entries/soft").fields(page="soft").text("header:detail=stale")
    api.expect("deleted entry", f"GET {cache}/entries/removed", status=404).fields(code="entry-unknown")
    api.expect("negative entry", f"GET {cache}/entries/absent", status=404).fields(code="entry-absent")
    api.expect("deleted cache", "GET /caches/removed", status=404)


def counters_and_batches(api: Recording) -> None:
    cache = create(api, "totals", eviction="none")
    for amount in (700, 42):
        api.call(f"POST {cache}/entries/visits/increment", {"by": amount})
    items = [{"key": f"{{days}}{day}", "value": {"day": day}} for day in range(100)]
    api.call(f"POST {cache}/entries/batch-put", {"items": items, "atomic": True})

    api.expect("counter", f"GET {cache}/entries/visits").text("742")
    api.expect("atomic batch", f"GET {cache}/entries/%7Bdays%7D99").fields(day=99)


SCENARIOS = (values, invalidation, counters_and_batches)
