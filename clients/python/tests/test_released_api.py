"""Compares the public API with that of the latest release, and tests the comparison on edited copies."""

import shutil
import sys
from importlib.util import module_from_spec, spec_from_file_location
from pathlib import Path
from uuid import uuid4

import pytest
from public_api import PROJECT, describe

BREAKS = PROJECT.parents[1] / "src/test/resources/releases/breaks.txt"


@pytest.fixture
def copy(tmp_path: Path) -> Path:
    shutil.copytree(PROJECT / "src", tmp_path / "src", ignore=shutil.ignore_patterns("__pycache__"))
    shutil.copy(PROJECT / "pyproject.toml", tmp_path)
    return tmp_path


def edit(project: Path, name: str, old: str, new: str) -> None:
    [file] = [*project.glob(name), *project.glob(f"src/*/{name}")]
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new))


def broken_statements(project: Path) -> set[str]:
    [source] = project.glob("src/*/__init__.py")
    spec = spec_from_file_location(f"copy_{uuid4().hex}", source)
    assert spec
    assert spec.loader
    package = sys.modules[spec.name] = module_from_spec(spec)
    spec.loader.exec_module(package)
    return set((PROJECT / "tests/released-api.txt").read_text().splitlines()) - describe(project, package)


def require_listed(broken: set[str], breaks: str) -> None:
    found = {f"python: {statement}" for statement in broken}
    listed = {line.strip() for line in breaks.splitlines() if line.strip().startswith("python: ")}
    if unlisted := sorted(found - listed):
        advice = f"If these breaks are deliberate, add them below their upgrade step in {BREAKS}:"
        pytest.fail("\n".join([advice, *unlisted]), pytrace=False)
    if obsolete := sorted(listed - found):
        advice = f"These entries match no difference; remove them from {BREAKS}:"
        pytest.fail("\n".join([advice, *obsolete]), pytrace=False)


def test_released_api_has_only_the_listed_breaks() -> None:
    require_listed(broken_statements(PROJECT), BREAKS.read_text())


def test_break_passes_only_if_it_is_listed() -> None:
    entry = "python: export Topic: Topic"
    require_listed({"export Topic: Topic"}, f"step: Use queues\n{entry}\ntypescript: export value Topic\n")
    with pytest.raises(pytest.fail.Exception, match=f"add them .*\n{entry}$"):
        require_listed({"export Topic: Topic"}, "")
    with pytest.raises(pytest.fail.Exception, match=f"remove them .*\n{entry}$"):
        require_listed(set(), entry)


@pytest.mark.parametrize(
    ("file", "old", "new", "statement"),
    [
        ("pyproject.toml", '"holdfast-client"', '"other"', "distribution holdfast-client"),
        ("__init__.py", '"Topic",', "", "export Topic: Topic"),
        ("_blocking.py", "purge =", "evict =", "Cache.purge requires ()"),
        ("_blocking.py", "lock, Hold)", "lock, Leadership)", "Holdfast.lock returns Hold"),
        ("_client.py", "shared", "read", "Holdfast.lock(shared) accepts bool"),
        ("_client.py", "bool = False", "bool = True", "Holdfast.lock(shared) defaults to False"),
        ("_client.py", "*,", "*, owner: str,", "Holdfast.lock requires (name)"),
        ("_client.py", "def queue(", "async def queue(", "AsyncHoldfast.queue returns AsyncQueue"),
        ("_client.py", "self, timeout", "self, *, timeout", "close(timeout) is positional or keyword argument 1"),
        ("_errors.py", "self.code", "self.reason", "BusyError.code is an attribute"),
        ("_errors.py", "BusyError(HoldfastError)", "BusyError(Exception)", "BusyError extends HoldfastError"),
        ("_grants.py", "token(self) -> int", "token(self) -> str", "Hold.token: int"),
        ("_outgoing.py", "priority: int | None", "priority: int", "SendOptions.priority accepts None"),
        ("_queues.py", "NotRequired[int]", "int", "Rate requires (count, per)"),
    ],
)
def test_incompatible_change_is_detected(copy: Path, file: str, old: str, new: str, statement: str) -> None:
    edit(copy, file, old, new)
    assert statement in "\n".join(broken_statements(copy))


def test_renamed_package_is_detected(copy: Path) -> None:
    (copy / "src/holdfast_client").rename(copy / "src/other")
    assert broken_statements(copy) == broken_statements(PROJECT) | {"typed package holdfast_client"}


def test_additions_and_internal_changes_pass(copy: Path) -> None:
    edit(copy, "_client.py", "*,", "*, fair: bool = True,")
    edit(copy, "_client.py", "    def queue", "    def ping(self) -> None: ...\n    def queue")
    edit(copy, "_cache.py", "jitter: int", "jitter: int | str\n    region: str")
    edit(copy, "_grants.py", "claim: Claim, timeout", "claim: Claim, retries: int, timeout")
    assert broken_statements(copy) == broken_statements(PROJECT)
