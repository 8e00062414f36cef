"""Scenarios for the state of the coordination group."""

from recording import Recording

# With ?poll=0s, a request with these fields returns a ticket that outlasts the recording.
WAIT = {"wait": "10m", "claim": "60s"}


def session(api: Recording, name: str) -> dict[str, str]:
    return {"session": api.call("POST /sessions", {"name": name, "ttl": "1h", "lockDelay": "5s"})["session"]}


def owner(api: Recording, name: str) -> dict[str, str]:
    return session(api, name) | {"owner": name}


def nodes_and_sessions(api: Recording) -> None:
    api.expect("membership", "GET /cluster").fields(node="n3", standing="VOTER", group="data-2")
    opened = api.call("POST /sessions", {"name": "agent", "ttl": "1h", "metadata": {"rack": "r4"}})
    api.expect("session", f"GET /sessions/{opened['session']}").fields(name="agent", ttlMillis=3_600_000, rack="r4")


def exclusive_lock(api: Recording) -> None:
    holder, waiter = owner(api, "holder"), owner(api, "waiter")
    options = {"comment": "closing", "lease": "1d", "minHold": "1s"}
    token = api.call("POST /locks/ledger/acquire", holder | options)["token"]
    api.call("POST /locks/ledger/acquire", holder)
    ticket = api.call("POST /locks/ledger/acquire?poll=0s", waiter | WAIT, 202)["ticket"]

    api.expect("reentrant hold", "GET /locks/ledger").fields(**holder, token=token, holdCount=2, ticket=ticket)
    api.expect("fencing token", f"GET /locks/ledger/fence?token={token}").fields(valid=True)
    api.expect("lock waiter", f"GET /tickets/{ticket}?wait=0s", status=202).fields(state="WAITING", position=1)
    api.expect("release", "POST /locks/ledger/release", {**holder, "token": token, "all": True})
    api.expect("lock handover", f"GET /tickets/{ticket}?wait=20s").fields(**waiter, state="HELD")


def session_without_ttl(api: Recording) -> None:
    held = api.call("POST /locks/nightly/acquire", {"owner": "cron", "lease": "2h"})
    session = f"GET /sessions/{held['session']}"
    api.expect("ttl of the lease", session).fields(ttlMillis=7_200_000)
    hold = {"session": held["session"], "token": held["token"]}
    api.expect("extension", "POST /locks/nightly/extend", hold | {"lease": "1d"})
    api.expect("ttl of the extended lease", session).fields(ttlMillis=86_400_000)


def lock_modes(api: Recording) -> None:
    for name, lock, mode in (("reader-1", "index", "S"), ("reader-2", "index", "S"), ("editor", "draft", "U")):
        holder = owner(api, name)
        token = api.call(f"POST /locks/{lock}/acquire", holder | {"mode": mode})["token"]
        api.expect(f"hold of {name}", f"GET /locks/{lock}").fields(**holder, mode=mode, token=token)


def multiple_locks(api: Recording) -> None:
    locks = {"locks": [{"name": "debit"}, {"name": "rates", "mode": "S"}]}
    token = api.call("POST /locks/acquire-all", owner(api, "transfer") | locks)["locks"][0]["token"]
    ticket = api.call("POST /locks/acquire-all?poll=0s", {**owner(api, "refund"), **locks, **WAIT}, 202)["ticket"]

    api.expect("hold of acquire-all", "GET /locks/debit").fields(owner="transfer", token=token)
    api.expect("waiter of acquire-all", f"GET /tickets/{ticket}?wait=0s", status=202).fields(owner="refund")


def deadlock(api: Recording) -> None:
    survivor, victim = owner(api, "survivor"), owner(api, "victim")
    api.call("POST /locks/cycle.a/acquire", survivor)
    api.call("POST /locks/cycle.b/acquire", victim)
    api.call("POST /locks/cycle.b/acquire?poll=0s", survivor | WAIT, 202)
    api.call("POST /locks/cycle.a/acquire", victim | WAIT, 409)

    api.expect("deadlock record", "GET /deadlocks").fields(owner="victim")
    api.expect("wait graph", "GET /wait-graph?prefix=cycle").fields(owner="survivor", blocker="victim")


def interventions(api: Recording) -> None:
    for lock in ("forced", "revoked"):
        api.call(f"POST /locks/{lock}/acquire", {"owner": "batch", "ttl": "1h"})
    api.call("POST /locks/forced/force-release", {"reason": "hung", "by": "on-call"})
    api.call("POST /locks/revoked/revoke-request", {"reason": "deployment", "grace": "1h"})

    api.expect("force-release record", "GET /force-releases").fields(lock="forced", reason="hung", by="on-call")
    api.expect("revocation", "GET /locks/revoked").fields(reason="deployment")


def semaphores(api: Recording) -> None:
    pool, holder = "/semaphores/pool", owner(api, "import")
    api.call(f"PUT {pool}", {"permits": 5})
    token = api.call(f"POST {pool}/acquire", {**holder, "permits": 4})["token"]
    ticket = api.call(f"POST {pool}/acquire?poll=0s", {**owner(api, "export"), **WAIT, "permits": 2}, 202)["ticket"]
    api.call("PUT /semaphores/drained", {"permits": 2})
    api.call("POST /semaphores/drained/drain")

    api.expect("permits", f"GET {pool}").fields(permits=5, held=4, available=1, token=token)
    api.expect("permit waiter", f"GET {pool}/tickets/{ticket}?wait=0s", status=202).fields(position=1)
    api.expect("permit release", f"POST {pool}/release", {"session": holder["session"], "token": token})
    api.expect("permit handover", f"GET {pool}/tickets/{ticket}?wait=20s").fields(state="HELD")
    api.expect("drained semaphore", "GET /semaphores/drained").fields(permits=2, drained=True)


def election(api: Recording) -> None:
    path, leader = "/elections/primary", session(api, "leader")
    term = api.call(f"POST {path}/campaign", leader | {"candidate": "leader", "value": "starting"})["term"]
    api.call(f"POST {path}/proclaim", leader | {"term": term, "value": "serving"})
    api.call(f"POST {path}/campaign?poll=0s", WAIT | {"candidate": "early", "ttl": "1h"}, 202)
    preferred = {**WAIT, "candidate": "preferred", "ttl": "1h", "priority": 3}
    ticket = api.call(f"POST {path}/campaign?poll=0s", preferred, 202)["ticket"]
    version = api.call(f"GET {path}")["version"]

    api.expect("election", f"GET {path}").fields(term=term, value="serving", version=version, candidateCount=2)
    api.expect("resignation", f"POST {path}/resign", leader | {"term": term}).fields(state="RESIGNED")
    api.expect("succession by priority", f"GET {path}/tickets/{ticket}?wait=20s").fields(state="LEADING")


def group(api: Recording) -> None:
    expectation = api.expect("group", "GET /groups/fleet")
    for name in ("west", "east"):
        member = api.call(f"PUT /groups/fleet/members/{name}", session(api, name) | {"value": f"{name}:80"})
        expectation.fields(member=name, joined=member["joined"], value=f"{name}:80")
    expectation.fields(memberCount=2, version=api.call("GET /groups/fleet")["version"])


def keys(api: Recording) -> None:
    grant = {"principal": "shop", "role": "writer", "rules": ["writer@lock:shop.", "reader@*:public."]}
    key = api.call("POST /keys", grant | {"ttl": "365d"})["key"]
    revoked = api.call("POST /keys", {"principal": "shop-old", "role": "reader"})["key"]
    api.call(f"DELETE /keys/{revoked}")

    api.expect("valid and revoked keys", "GET /keys?prefix=shop").fields(**grant, key=key).text(f"!{revoked}")


def idempotency(api: Recording) -> None:
    holder, key = owner(api, "retrier"), {"Idempotency-Key": "recorded"}
    token = api.call("POST /locks/retried/acquire", holder, headers=key)["token"]

    retry = api.expect("retry", "POST /locks/retried/acquire", holder, headers=key)
    retry.fields(token=token).text("header:Idempotency-Replayed: true")
    api.expect("tokens keep increasing", "POST /locks/unused/acquire", holder).text(f"greater:{token}")


SCENARIOS = (
    nodes_and_sessions,
    exclusive_lock,
    session_without_ttl,
    lock_modes,
    multiple_locks,
    deadlock,
    interventions,
    semaphores,
    election,
    group,
    keys,
    idempotency,
)
