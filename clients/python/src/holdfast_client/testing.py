"""Starts a real node for the tests of an application."""

import os
import shutil
import subprocess
import tempfile
import threading
from collections.abc import Mapping
from pathlib import Path
from typing import Self

from ._values import Duration, as_text, seconds

__all__ = ["DisposableNode"]

_STOP_SECONDS = 30
_LOG_TAIL_BYTES = 4000


class DisposableNode:
    """A node on free loopback ports. It ends and deletes its data when it is closed, or when this process ends.

    `jar` is the server's jar, by default `HOLDFAST_JAR`. `java` is the executable of Java 25 or later, by default from
    `HOLDFAST_JAVA_HOME`, `JAVA_HOME` or the `PATH`. The constructor waits up to `timeout` until the node is ready.
    """

    url: str

    def __init__(
        self,
        *,
        jar: str | os.PathLike[str] | None = None,
        java: str | os.PathLike[str] | None = None,
        properties: Mapping[str, object] | None = None,
        timeout: Duration = 300,
    ) -> None:
        limit = seconds("timeout", timeout)
        arguments = ["-jar", _find_jar(jar), "disposable"]
        arguments += [f"--{name}={as_text(name, value)}" for name, value in (properties or {}).items()]
        with tempfile.TemporaryFile() as log:
            self._process = subprocess.Popen(
                [_find_java(java), *arguments], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=log
            )
            try:
                self.url = self._await_url(limit)
            except BaseException as error:
                self.close()
                log.seek(0)
                error.add_note(log.read()[-_LOG_TAIL_BYTES:].decode(errors="replace"))
                raise

    def _await_url(self, timeout: float) -> str:
        urls: list[str] = []
        finished = threading.Event()

        def read() -> None:
            assert self._process.stdout
            with self._process.stdout as lines:
                for line in lines:
                    if line.startswith((b"http://", b"https://")):  # the JVM may print warnings first
                        urls.append(line.decode().strip())
                        finished.set()
            finished.set()

        threading.Thread(target=read, name="holdfast-node-output", daemon=True).start()
        if not finished.wait(timeout):
            raise TimeoutError(f"the node was not ready within {timeout} s; check its log, or raise the timeout")
        if not urls:
            raise RuntimeError(
                f"the node exited with status {self._process.wait()}; check its log, and if Java is older than 25, "
                "set HOLDFAST_JAVA_HOME"
            )
        return urls[0]

    def close(self) -> None:
        self._process.terminate()
        try:
            self._process.wait(_STOP_SECONDS)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exc_info: object) -> None:
        self.close()


def _find_jar(jar: str | os.PathLike[str] | None) -> str:
    if not (jar := jar or os.environ.get("HOLDFAST_JAR")):
        raise ValueError("the server's jar is needed; set HOLDFAST_JAR to the path of holdfast.jar, or pass jar=")
    if not Path(jar).is_file():
        raise FileNotFoundError(f"{jar} is not a file; set HOLDFAST_JAR to the path of holdfast.jar, or pass jar=")
    return os.fspath(jar)


def _find_java(java: str | os.PathLike[str] | None) -> str:
    home = os.environ.get("HOLDFAST_JAVA_HOME") or os.environ.get("JAVA_HOME")
    directory = os.path.join(home, "bin") if home and not java else None
    if found := shutil.which(os.fspath(java or "java"), path=directory):
        return found
    missing = java or f"java in {directory or 'the PATH'}"
    raise FileNotFoundError(f"cannot find {missing}; set HOLDFAST_JAVA_HOME to Java 25 or later, or pass java=")
