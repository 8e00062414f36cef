"""Times the rows of a program for ProgramDriver.java, which describes the commands."""

import sys
import time
import traceback
from collections.abc import Callable, Sized
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from statistics import median

Operation = Callable[[], object]
# Returns the operation of a feature and size, or None. The stack is closed after the trial.
Rows = Callable[[str, int, ExitStack], Operation | None]

TEXT = Path("docs/openapi.json").read_text()
ITEM = TEXT[:100]
ENTRY = TEXT[:1000]
WAIT_SECONDS = 60


def items(prefix: str, count: int) -> dict[str, str]:
    return {f"{prefix}{number}": ITEM for number in range(count)}


def expect(length: int, result: Sized) -> None:
    if len(result) != length:
        raise ValueError(f"expected a length of {length}, but got {len(result)}")


def concurrently(callers: int, stack: ExitStack, call: Callable[[int], object]) -> Operation:
    if callers == 1:
        return lambda: call(0)
    pool = stack.enter_context(ThreadPoolExecutor(callers))
    return lambda: list(pool.map(call, range(callers)))


def median_millis(operation: Operation, seconds: float) -> float:
    times: list[float] = []
    end = time.perf_counter() + seconds
    while (start := time.perf_counter()) < end or not times:
        operation()
        times.append(time.perf_counter() - start)
    return 1000 * median(times)


def serve(rows: Rows) -> None:
    stack = ExitStack()
    operation = None
    for line in sys.stdin:
        reply: object = "ok"
        try:
            match line.split():
                case ["prepare", feature, size]:
                    operation = rows(feature, int(size), stack)
                    reply = "ok" if operation else "none"
                case ["time", millis] if operation:
                    reply = median_millis(operation, int(millis) / 1000)
                case _:
                    stack.close()
        except Exception:
            traceback.print_exc()
            reply = "failed"
        print(reply, flush=True)
