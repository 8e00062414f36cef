"""Scenarios for queues, topics and schedules."""

import base64
import time
from typing import Any

from recording import TIMEOUT_SECONDS, Recording


def create(api: Recording, name: str, **settings: object) -> str:
    """Creates a queue, expects its definition to survive, and returns its path."""
    queue = f"/queues/{name}"
    created = api.call(f"PUT {queue}", {"visibility": "12h", **settings})
    unchanged = {field: value for field, value in settings.items() if created.get(field) == value}
    definition = api.expect(f"definition of {name}", f"GET {queue}").fields(**unchanged)
    definition.fields(version=created["version"], birth=created["birth"], visibilityMillis=43_200_000)
    return queue


def receive(api: Recording, queue: str) -> Any:
    return api.call(f"POST {queue}/receive", {"consumer": "recorder", "wait": "20s"}, 200)["messages"][0]


def message_states(api: Recording) -> None:
    queue = create(api, "orders", failuresMax=4, backoff="0s")
    for number in range(4):
        api.call(f"POST {queue}/messages?group=shop", {"order": number})
    acknowledged = receive(api, queue)
    api.call(f"DELETE {queue}/receipts/{acknowledged['receipt']}")
    dead = receive(api, queue)
    api.call(f"POST {queue}/receipts/{dead['receipt']}/dead", {"reason": "malformed"})
    running = receive(api, queue)
    delayed = api.call(f"POST {queue}/messages", {"order": 4}, headers={"Holdfast-Delay": "365d"})

    api.expect("counts", f"GET {queue}/stats").fields(ready=1, inFlight=1, delayed=1, dead=1)
    api.expect("acknowledged message", f"GET {queue}/messages/{acknowledged['id']}", status=404)
    api.expect("dead letter", f"GET {queue}/messages?state=dead").fields(id=dead["id"], reason="malformed")
    api.expect("delayed message", f"GET {queue}/messages/{delayed['id']}").fields(state="delayed")
    api.expect("delivery", f"GET {queue}/messages/{running['id']}").fields(state="in-flight", consumer="recorder")
    api.expect("receipt", f"DELETE {queue}/receipts/{running['receipt']}", status=204)
    api.expect("order within a group", f"POST {queue}/receive", {"wait": "5s"}).fields(order=3)
    api.expect("redrive", f"POST {queue}/redrive", {}, 202)


def message_contents(api: Recording) -> None:
    queue, body = create(api, "scans"), bytes(range(256)) * 96
    event = {"ce-specversion": "1.0", "ce-id": "1", "ce-source": "/scanner", "ce-type": "page.scanned"}
    headers = {"Content-Type": "image/tiff", "Holdfast-Priority": "0"}
    api.call(f"POST {queue}/messages", body, headers=headers | event)
    api.call(f"POST {queue}/messages", {}, headers={"Holdfast-Attribute-Office": "oslo"})

    message = api.expect("CloudEvent and attributes", f"GET {queue}/messages?state=ready&bodies=true")
    message.fields(**event, body=base64.b64encode(body).decode(), contentType="image/tiff", office="oslo")


def shards(api: Recording) -> None:
    queue = create(api, "sharded", shards="auto", ttl="365d", onExpiry="bury")
    api.call(f"POST {queue}/messages/batch", {"messages": [{"text": str(n), "group": str(n % 12)} for n in range(48)]})
    api.expect("messages of all shards", f"GET {queue}/stats").fields(ready=48, groups=12)


def lifecycle(api: Recording) -> None:
    queue = create(api, "paused")
    api.call(f"POST {queue}/messages", {})
    api.call(f"POST {queue}/pause", {"receive": True})
    api.call("PUT /queues/removed", {})
    api.call("DELETE /queues/removed")

    api.expect("paused queue", f"POST {queue}/receive", {}, 409).fields(code="queue-paused")
    api.expect("deleted queue", "GET /queues/removed", status=404)
    api.expect("new queue", "PUT /queues/added", {}, 201)


def deduplication(api: Recording) -> None:
    for queue in (create(api, "window", deduplication="24h"), create(api, "pending", deduplicationMode="pending")):
        send = f"POST {queue}/messages?deduplicationId=once"
        api.expect(f"duplicate in {queue}", send, {}).fields(id=api.call(send, {})["id"], duplicate=True)


def topic(api: Recording) -> None:
    everything = create(api, "all-logs", topic="logs")
    errors = create(api, "errors", topic="logs", match=["*.error"], whenFull="skip")
    for subject in ("web.info", "web.error"):
        api.call(f"POST /topics/logs/messages?subject={subject}", {})

    api.expect("unfiltered copies", f"GET {everything}/stats").fields(ready=2)
    api.expect("filtered copies", f"GET {errors}/stats").fields(ready=1)
    api.expect("subscriptions", "POST /topics/logs/messages?subject=db.error", {}, 201).fields(queues=2)


def group_limits(api: Recording) -> None:
    queue = create(api, "limited", groupConcurrency=3, groupMessagesMax=2, groupRate={"count": 30, "per": "1m"})
    for group in ("crowded", "crowded", "suspended"):
        api.call(f"POST {queue}/messages?group={group}", {})
    api.call(f"POST {queue}/pause", {"group": "suspended", "receive": True})

    api.expect("rate limit", f"GET {queue}").fields(count=30)
    api.expect("paused group", f"GET {queue}/groups?paused=true").fields(group="suspended").text("!crowded")
    api.expect("full group", f"POST {queue}/messages?group=crowded", {}, 429).fields(code="queue-full", scope="group")


def prefetch(api: Recording) -> None:
    queue = create(api, "buffered")
    api.call(f"POST {queue}/messages/batch", {"messages": [{"text": "started"}, {"text": "waiting"}]})
    started, waiting = api.call(f"POST {queue}/receive", {"max": 2}, headers={"Prefer": "prefetch"})["messages"]
    api.call(f"PATCH {queue}/receipts/{started['receipt']}", {"visibility": "10h"}, headers={"Prefer": "start"})

    api.expect("prefetched deliveries", f"GET {queue}/stats").fields(inFlight=2)
    api.expect("prefetched receipt", f"DELETE {queue}/receipts/{waiting['receipt']}", status=204)


def schedules(api: Recording) -> None:
    queue, message = create(api, "reports"), {"message": {"text": "report"}}
    cron = {"cron": "15 4 29 2 *", "zone": "Asia/Tokyo"}
    api.call(f"PUT {queue}/schedules/cron", {**cron, **message, "catchUp": "3h"})
    api.call(f"PUT {queue}/schedules/interval", {**message, "every": "2h", "overlap": "allow", "paused": True})
    api.call(f"POST {queue}/schedules/interval/run", {})

    api.expect("cron schedule", f"GET {queue}/schedules/cron").fields(**cron, text="report", paused=False)
    api.expect("paused schedule", f"GET {queue}/schedules/interval").fields(overlap="allow", paused=True)
    api.expect("occurrence", f"GET {queue}/stats").fields(ready=1)


def redriven_occurrences(api: Recording) -> None:
    queue = create(api, "cleanup")
    api.call(f"PUT {queue}/schedules/rare", {"cron": "15 4 29 2 *", "message": {"text": "clean"}})
    for _ in range(2):
        api.call(f"POST {queue}/schedules/rare/run", {})
        api.call(f"POST {queue}/receipts/{receive(api, queue)['receipt']}/dead", {"reason": "failed"})
    api.call(f"POST {queue}/redrive", {})
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while api.call(f"GET {queue}/stats")["dead"] > 0:
        if time.monotonic() > deadline:
            raise TimeoutError(f"the redrive of {queue} did not finish")
        time.sleep(0.2)
    receipt = receive(api, queue)["receipt"]

    api.expect("occurrences do not overlap", f"POST {queue}/receive", {}, 204)
    api.expect("first occurrence", f"DELETE {queue}/receipts/{receipt}", status=204)
    api.expect("second occurrence", f"POST {queue}/receive", {"wait": "5s"}).text("clean")


SCENARIOS = (
    message_states,
    message_contents,
    shards,
    lifecycle,
    deduplication,
    topic,
    group_limits,
    prefetch,
    schedules,
    redriven_occurrences,
)
