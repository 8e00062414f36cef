from pathlib import Path

import pytest

from holdfast_client import Holdfast
from holdfast_client.testing import DisposableNode


def fake_java(directory: Path, script: str) -> Path:
    java = directory / "java"
    java.write_text(f"#!/bin/sh\n{script}\n")
    java.chmod(0o700)
    return java


def test_fixture_provides_a_client_of_a_running_node(holdfast: Holdfast, name: str) -> None:
    assert holdfast.election(name).leader() is None


def test_missing_files_are_reported_with_their_variables(tmp_path: Path) -> None:
    with pytest.raises(FileNotFoundError, match="HOLDFAST_JAR"):
        DisposableNode(jar=tmp_path / "missing")
    with pytest.raises(FileNotFoundError, match="HOLDFAST_JAVA_HOME"):
        DisposableNode(jar=__file__, java=tmp_path / "missing")


def test_failed_start_shows_the_log(tmp_path: Path) -> None:
    with pytest.raises(RuntimeError, match=r"(?s)status 78.*disposable --a\.b=true"):
        DisposableNode(jar=__file__, java=fake_java(tmp_path, 'echo "$@" >&2; exit 78'), properties={"a.b": True})


def test_slow_start_times_out(tmp_path: Path) -> None:
    with pytest.raises(TimeoutError, match="not ready"):
        DisposableNode(jar=__file__, java=fake_java(tmp_path, "echo warning; exec sleep 600"), timeout=0.1)
