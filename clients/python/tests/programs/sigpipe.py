"""Reads an entry with the default action for SIGPIPE, as many command-line tools do: sigpipe.py CACHE URL CA."""

import signal
import sys

from holdfast_client import Holdfast

signal.signal(signal.SIGPIPE, signal.SIG_DFL)
name, url, authority = sys.argv[1:]
with Holdfast(url, tls=authority, request_timeout=120) as client:
    cache = client.cache(name)
    cache.get("k")
    cache.get("k")
    print("connected")
    input()
    cache.get("k")
