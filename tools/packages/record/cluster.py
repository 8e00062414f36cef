"""Runs the scenarios on a new cluster, and archives its data in the layout that ReleasedDataIT expects."""

import os
import signal
import subprocess
import tarfile
import tempfile
from pathlib import Path

import caches
import coordination
import queues
from recording import Recording

HTTP_BASE = 9480
PEER_BASE = 9580
NODES = (".holdfast/n1", ".holdfast/n2", ".holdfast/n3")


def record_data(jar: Path, commit: str, destination: Path) -> None:
    environment = {name: value for name, value in os.environ.items() if not name.startswith("HOLDFAST_")} | {
        "HOLDFAST_JAR": str(jar.resolve()),
        "HOLDFAST_HTTP_BASE": str(HTTP_BASE),
        "HOLDFAST_PEER_BASE": str(PEER_BASE),
        "HOLDFAST_DATA_GROUPS": "3",
        "HOLDFAST_UP_SECONDS": "420",
        # With an AOT option, the launcher writes no cache in the background after the stop.
        "HOLDFAST_JAVA_OPTS": "-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:AOTMode=auto",
    }
    with tempfile.TemporaryDirectory() as directory:
        home = Path(directory)
        (home / "holdfast").symlink_to(Path("holdfast").resolve())
        try:
            subprocess.check_call(["./holdfast", "up"], cwd=home, env=environment, stdout=subprocess.DEVNULL)
            api = Recording(f"http://127.0.0.1:{HTTP_BASE + 1}/api/v1")
            for scenario in (*coordination.SCENARIOS, *queues.SCENARIOS, *caches.SCENARIOS):
                scenario(api)
            # ReleasedDataIT sets the nodes' clocks to the modification time of this file.
            (home / "expected.tsv").write_text("".join(api.rows))
            (destination / f"backup-{commit}.tar").write_bytes(api.exchange("GET /backup").body)
            archive_as_if_killed(home, destination / f"release-{commit}-killed.tar.gz")
        finally:
            subprocess.check_call(["./holdfast", "down"], cwd=home, env=environment)
        archive(home, destination / f"release-{commit}.tar.gz")


def archive_as_if_killed(home: Path, file: Path) -> None:
    """Archives paused nodes. They have taken no final snapshot, so a later version must replay their logs."""
    pids = [int((home / node / "pid").read_text()) for node in NODES]
    try:
        for pid in pids:
            os.kill(pid, signal.SIGSTOP)
        archive(home, file)
    finally:
        for pid in pids:
            os.kill(pid, signal.SIGCONT)


def archive(home: Path, file: Path) -> None:
    with tarfile.open(file, "w:gz", compresslevel=6) as tar:
        for name in ("expected.tsv", ".holdfast/cluster", *(f"{node}/data" for node in NODES)):
            tar.add(home / name, name)
