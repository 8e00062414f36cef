"""Does some work while holding a lock: python3 lock.py LOCK STEPS"""
import http.client, itertools, json, os, sys, threading, time, urllib.error, urllib.parse, urllib.request, uuid

NODES = os.environ.get("HOLDFAST_URL", "http://127.0.0.1:8081,http://127.0.0.1:8082").split(",")
TTL = 15  # seconds after which others get the lock if this process dies


def send(method, path, body=None):
    """Sends a request, and retries it on the next node with the same idempotency key until the outcome is known."""
    headers = {"Content-Type": "application/json", "Holdfast-Routing": "forward", "Idempotency-Key": str(uuid.uuid4())}
    if "HOLDFAST_KEY" in os.environ:
        headers["Authorization"] = "Bearer " + os.environ["HOLDFAST_KEY"]
    end = time.monotonic() + TTL
    for attempt in itertools.count():
        url = NODES[attempt % len(NODES)] + "/api/v1/" + path
        request = urllib.request.Request(url, json.dumps(body).encode() if body else None, headers, method=method)
        try:
            with urllib.request.urlopen(request, timeout=5) as answer:
                return json.load(answer)
        except urllib.error.HTTPError as problem:
            if problem.code not in (429, 500, 502, 503, 504):
                raise RuntimeError(json.load(problem)["detail"])
        except (OSError, http.client.HTTPException):
            pass  # without a response the outcome is unknown, so retry
        if time.monotonic() > end:
            raise TimeoutError(f"timed out: {method} {path}")
        time.sleep(0.2)


class Session:
    """Owns locks for as long as it is kept alive."""

    def __init__(self, name):
        self.end = time.monotonic() + TTL  # counts from when the request is sent
        self.id = send("POST", "sessions", {"name": name, "ttl": f"{TTL}s"})["session"]
        threading.Thread(target=self.keep_alive, daemon=True).start()

    def keep_alive(self):
        while self.is_alive():
            time.sleep(TTL / 3)
            end = time.monotonic() + TTL
            try:
                send("POST", f"sessions/{self.id}/keepalive")
                self.end = end
            except (RuntimeError, TimeoutError):
                self.end = 0

    def is_alive(self):
        return time.monotonic() < self.end

    def acquire(self, lock, wait):
        """Returns the fencing token."""
        answer = send("POST", f"locks/{lock}/acquire?poll=0s", {"session": self.id, "wait": wait, "claim": "10s"})
        while answer["state"] == "WAITING":
            answer = send("GET", f"tickets/{answer['ticket']}?wait=3s")
        return answer["token"]


lock, steps = urllib.parse.quote(sys.argv[1], safe=""), int(sys.argv[2])
session = Session("lock.py")
token = session.acquire(lock, wait="1m")
for step in range(1, steps + 1):
    if not session.is_alive():
        sys.exit("the lock may be lost: stop")
    print(f"step {step} under token {token}", flush=True)  # pass the token to the protected resource
    time.sleep(1)
send("POST", f"locks/{lock}/release", {"session": session.id, "token": token})
send("DELETE", f"sessions/{session.id}")
