"""Maps the calls of the conformance suite to the public API: adapter.py blocking|asyncio OPTIONS."""

import asyncio
import base64
import functools
import gc
import itertools
import json
import math
import os
import queue
import sys
import threading
from collections.abc import Callable, Coroutine
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path
from typing import Any

import holdfast_client as hf

Json = dict[str, Any]
BLOCKING = sys.argv[1] == "blocking"
OPTIONS = json.loads(sys.argv[2])
NATIVE = {
    "nan": {"a": [math.nan]},
    "opaque": {"a": [{1}]},
    "converted": {"a": [{1: 1}]},
    "surrogate": "a\ud800",
    "deferred": Future[None](),
}

client: Any = (hf.Holdfast if BLOCKING else hf.AsyncHoldfast)(
    session_name=OPTIONS["sessionName"],
    session_ttl=OPTIONS["sessionTtl"],
    request_timeout=OPTIONS["requestTimeout"],
    cache_timeout=OPTIONS.get("cacheTimeout"),
    key_file=OPTIONS.get("keyFile"),
)
loop = asyncio.new_event_loop()
handles: Json = {}
journals: dict[str, list[Json]] = {}
calls: dict[str, asyncio.Task[None]] = {}
tasks: dict[str, asyncio.Future[Json]] = {}
task_ids = itertools.count()
main_jobs: queue.SimpleQueue[Callable[[], None] | None] = queue.SimpleQueue()
main_task_jobs: asyncio.Queue[Callable[[], Coroutine[Any, Any, None]] | None] = asyncio.Queue()


def emit(**line: object) -> None:
    sys.stdout.write(json.dumps(line) + "\n")
    sys.stdout.flush()


async def call(method: Any, *args: object, **options: object) -> Any:
    return await (asyncio.to_thread(method, *args, **options) if BLOCKING else method(*args, **options))


async def on_main_thread(job: Callable[[], Any]) -> Any:
    result: Future[Any] = Future()
    main_jobs.put(lambda: result.set_result(job()))
    return await asyncio.wrap_future(result)


async def in_main_task(job: Callable[[], Coroutine[Any, Any, None]]) -> None:
    main_task_jobs.put_nowait(job)
    await main_task_jobs.join()


def callback(work: Callable[..., Coroutine[Any, Any, Any]]) -> Any:
    return (lambda *args: asyncio.run_coroutine_threadsafe(work(*args), loop).result()) if BLOCKING else work


async def task(event: str, cancelled: threading.Event | None = None, **fields: object) -> object:
    """Reports a callback and its cancellation, and stays in it until the runner finishes it."""
    name = str(next(task_ids))
    finished = tasks[name] = loop.create_future()
    emit(event=event, task=name, **fields)
    while not finished.done():
        try:
            if BLOCKING and cancelled and cancelled.is_set():
                cancelled = None
                emit(event="cancelled", task=name)
            await asyncio.wait([finished], timeout=0.1)
        except asyncio.CancelledError:
            if event == "loading":
                raise
            emit(event="cancelled", task=name)
    if error := finished.result().get("throw"):
        raise {"unprocessable": hf.UnprocessableError(), "later": hf.RetryLaterError(3600)}.get(error, LookupError())
    return body(finished.result())


def body(c: Json) -> object:
    if "native" in c:
        return NATIVE[c["native"]]
    if "size" in c:
        return "x" * int(c["size"])
    if "type" in c:
        return hf.Content(c["text"].encode(), c["type"])
    return base64.b64decode(c["base64"]) if "base64" in c else c.get("json", c.get("text"))


def shown(content: hf.Content) -> Json:
    fields = {"base64": base64.b64encode(content.data).decode(), "type": content.content_type}
    return fields if isinstance(content.value, bytes) else fields | {"value": content.value}


async def handle(message: hf.Message) -> object:
    fields = {"attempt": message.attempt, "fence": str(message.fence), "attributes": message.attributes}
    return await task("message", message.cancelled, messageId=message.id, **fields, **shown(message))


async def start_jobs(c: Json) -> None:
    """Starts a worker of a history, whose jobs sleep and record their starts and ends."""
    journal = journals.setdefault(c["name"], [])

    def record(message: hf.Message, event: str) -> None:
        journal.append({"worker": c["id"], "job": message.value["job"], "event": event})

    def end(message: hf.Message) -> None:
        fails = message.value["fails"] and message.attempt == 1
        record(message, "cancelled" if message.cancelled.is_set() else "failed" if fails else "finished")
        if fails:
            raise LookupError

    def on_thread(message: hf.Message) -> None:
        record(message, "started")
        message.cancelled.wait(message.value["millis"] / 1000)
        end(message)

    async def as_task(message: hf.Message) -> None:
        record(message, "started")
        try:
            await asyncio.sleep(message.value["millis"] / 1000)
        finally:
            end(message)

    own = handles[c["id"]] = type(client)(c["url"], request_timeout=c["timeout"])
    await call(own.queue(c["name"]).worker, on_thread if BLOCKING else as_task, **pick(c, "concurrency", "prefetch"))


async def work(grant: Any) -> None:
    await task("granted", grant.cancelled, token=str(grant.token))


async def with_lock(name: str) -> None:
    def blocking() -> None:
        with client.lock(name) as hold:
            callback(work)(hold)

    if BLOCKING:
        await call(blocking)
    else:
        async with client.lock(name) as hold:
            await work(hold)


async def watch(c: Json) -> None:
    def report(state: Any) -> None:
        items = state.values() if isinstance(state, dict) else state if isinstance(state, list) else [state]
        emit(event="state", values=[item.value for item in items if item])

    states = getattr(client, c["kind"])(c["name"]).watch(**pick(c, "prefix"))
    if BLOCKING:
        await call(list, map(report, states))
    else:
        async for state in states:
            report(state)


async def load(c: Json) -> object:
    def get(loader: Any) -> Any:
        return client.cache(c["name"]).get_or_load(c["key"], loader, **pick(c, "ttl", "tags"))

    loader = callback(lambda: task("loading", of=c["id"]))
    return await call(get, functools.partial(get, loader) if c.get("nested") else loader)


def batch_keys(c: Json) -> list[str]:
    return c["keys"] if "keys" in c else [f"{c['key']}{number}" for number in range(c["count"])]


async def set_many(c: Json) -> list[str]:
    entries = c["entries"] if "entries" in c else [c | {"key": key} for key in batch_keys(c)]
    values = {entry["key"]: body(entry) for entry in entries}
    try:
        await call(client.cache(c["name"]).set_many, values, **pick(c, "ttl", "tags"))
    except hf.BatchError as error:
        return [key for key, result in zip(values, error.results, strict=True) if isinstance(result, Exception)]
    return []


def fork(inherited: Any, name: str) -> None:
    if child := os.fork():
        os.waitpid(child, 0)
        return
    run: Any = (lambda result: result) if BLOCKING else asyncio.run
    held = inherited.held
    run(inherited.release())
    run(run(client.lock(name)).release())
    run(client.close())
    emit(event="child", held=held)
    if BLOCKING:
        sys.exit()
    os._exit(0)


def pick(c: Json, *names: str) -> Json:
    return {name: handles[c[name]] if name == "guard" else c[name] for name in names if name in c}


async def acquire(c: Json, method: Any) -> Json:
    grant = handles[c["id"]] = await call(method, **pick(c, "wait", "lease", "shared", "permits", "value"))
    grant.on_lost(lambda _: emit(event="lost", of=c["id"]))
    return {"token": str(grant.token)}


async def perform(c: Json) -> Json:
    name, key = c["name"], c.get("key")
    if c.get("ttl") == "never":
        c["ttl"] = math.inf
    target: Any = handles.get(c.get("of", ""))
    version = int(c["ifVersion"]) if "ifVersion" in c else None
    match c["call"]:
        case "lock":
            return await acquire(c, functools.partial(client.lock, name))
        case "permits":
            return await acquire(c, client.semaphore(name).acquire)
        case "campaign":
            return await acquire(c, client.election(name).campaign)
        case "withLock":
            await with_lock(name)
        case "held":
            return {"held": target.held}
        case "release" | "extend" | "proclaim" | "update":
            await call(getattr(target, c["call"]), **pick(c, "lease", "value"))
        case "participate":
            handles[c["id"]] = await call(client.election(name).participate, callback(work))
        case "join":
            handles[c["id"]] = await call(client.group(name).join, c["member"], c["value"])
        case "watch":
            await watch(c)
        case "create":
            settings = c.get("settings", pick(c, "ttl"))
            return {"created": await call(getattr(client, c["kind"])(name).create, **settings)}
        case "send":
            await call(client.queue(name).send, body(c), **pick(c, "group", "attributes", "ttl", "guard"))
        case "sendAll":
            message = hf.Outgoing(body(c), **pick(c, "group", "attributes"))
            return {"count": len(await call(client.queue(name).send_all, [message] * c["count"]))}
        case "peek":
            status = await call(client.queue(name).peek, c["messageId"])
            return vars(status) if status else {}
        case "purgeQueue":
            return {"count": await call(client.queue(name).purge, older_than=c.get("olderThan"))}
        case "burst":
            each = c | {"call": c["each"]}
            return {"count": len(await asyncio.gather(*(perform(each) for _ in range(c["count"]))))}
        case "consume":
            options = pick(c, "concurrency", "prefetch") | {"handler_timeout": c.get("handlerTimeout")}
            handles[c["id"]] = await call(client.queue(name).worker, callback(handle), **options)
        case "startJobs":
            await start_jobs(c)
        case "journal":
            return {"entries": journals.pop(name)}
        case "serve":
            consume = functools.partial(client.queue(name).consume, callback(handle))
            await (on_main_thread(consume) if BLOCKING else in_main_task(consume))
        case "drain":
            await call(client.queue(name).worker, id if BLOCKING else lambda _: asyncio.sleep(0), concurrency=100)
        case "memory":
            gc.collect()
            return {"bytes": int(Path("/proc/self/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE")}
        case "publish":
            return {"queues": await call(client.topic(name).publish, body(c), subject=c["subject"])}
        case "subscribe":
            on_gap = functools.partial(emit, event="gap")
            handles[c["id"]] = await call(
                client.topic(name).subscribe, callback(handle), match=c["match"], on_gap=on_gap
            )
        case "get":
            cache = client.cache(name).with_local_copies() if "copies" in c else client.cache(name)
            entry = await call(cache.get, key)
            return shown(entry) | {"version": str(entry.version)} if entry else {}
        case "set":
            options = pick(c, "ttl", "tags") | {"if_absent": "ifAbsent" in c, "if_version": version}
            return {"done": await call(client.cache(name).set, key, body(c), **options)}
        case "delete":
            return {"done": await call(client.cache(name).delete, key, if_version=version)}
        case "remove":
            return {"existed": await call(client.cache(name).remove, key)}
        case "getMany":
            found = await call(client.cache(name).get_many, batch_keys(c))
            return {"count": len(found), "entries": {key: shown(found[key]) for key in found if "keys" in c}}
        case "setMany":
            return {"refused": await set_many(c)}
        case "deleteMany":
            await call(client.cache(name).delete_many, batch_keys(c))
        case "deletePrefix":
            return {"count": await call(client.cache(name).delete_prefix, c["prefix"])}
        case "clear":
            await call(client.cache(name).clear)
        case "keys":
            keys = await call(client.cache(name).keys, **pick(c, "prefix"))
            return {"count": len(keys), "keys": keys}
        case "increment" if c.get("ifPresent"):
            value = await call(client.cache(name).increment_existing, key, int(c["by"]))
            return {} if value is None else {"value": str(value)}
        case "increment":
            return {"value": str(await call(client.cache(name).increment, key, int(c["by"])))}
        case "touch":
            return {"done": await call(client.cache(name).touch, key, **pick(c, "ttl"))}
        case "purge":
            await call(client.cache(name).purge, *c["tags"])
        case "load":
            return {"value": await load(c)}
        case "fork":
            await (on_main_thread if BLOCKING else asyncio.to_thread)(lambda: fork(target, name))
        case "finish":
            tasks.pop(c["task"]).set_result(c)
        case "cancel":
            calls[c["of"]].cancel()
        case "close" | "stopJobs":
            await call((target or client).close, c.get("timeout", 60))
        case unknown:
            raise NotImplementedError(unknown)
    return {}


async def respond(c: Json) -> None:
    codes = {
        hf.BusyError: "busy",
        hf.GrantLostError: "grant-lost",
        TypeError: "invalid-argument",
        UnicodeEncodeError: "invalid-argument",
        ValueError: "invalid-argument",
        asyncio.CancelledError: "cancelled",
    }
    try:
        emit(id=c["id"], **await perform(c))
    except (Exception, asyncio.CancelledError) as error:
        emit(id=c["id"], error=codes.get(type(error), getattr(error, "code", "thrown")), message=repr(error))


async def read_calls() -> None:
    loop.set_default_executor(ThreadPoolExecutor(1000))
    lines = asyncio.StreamReader()
    await loop.connect_read_pipe(lambda: asyncio.StreamReaderProtocol(lines), sys.stdin)
    emit(event="ready")
    async for line in lines:
        c = json.loads(line)
        calls[c["id"]] = asyncio.create_task(respond(c))
    main_jobs.put(None)
    main_task_jobs.put_nowait(None)


async def main() -> None:
    reading = asyncio.create_task(read_calls())
    while job := await main_task_jobs.get():
        await job()
        main_task_jobs.task_done()
    await reading


if BLOCKING:
    threading.Thread(target=loop.run_until_complete, args=[main()]).start()
    while job := main_jobs.get():
        job()
else:
    loop.run_until_complete(main())
