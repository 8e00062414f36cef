"""Records the checked-out commit as a release, with which the tests then compare every later version.

Needs target/holdfast.jar of this commit, and the free ports 9481 to 9483 and 9581 to 9583.
"""

import argparse
import gzip
import hashlib
import os
import shutil
import subprocess
import sys
import tempfile
import zipfile
from itertools import takewhile
from pathlib import Path

from cluster import record_data

JAR = Path("target/holdfast.jar")
RELEASES = Path("src/test/resources/releases")
COMMITS = RELEASES / "commits.txt"
CHECKSUMS = RELEASES / "SHA256SUMS"
BREAKS = RELEASES / "breaks.txt"
CHART_VALUES = Path("src/test/resources/chart/released-values.yaml")


def output_of(*command: str, cwd: str = ".") -> str:
    return subprocess.check_output(command, cwd=cwd, text=True)


def commit_to_record() -> str:
    head = output_of("git", "rev-parse", "HEAD").strip()
    commit = head[:7]
    if commit in COMMITS.read_text().split():
        sys.exit(f"record: {commit} is already recorded, and released files never change")
    if output_of("git", "status", "--porcelain"):
        sys.exit("record: the checkout has uncommitted changes: commit or remove them")
    if not JAR.exists() or head not in zipfile.Path(JAR, "META-INF/commit.properties").read_text():
        sys.exit(f"record: {JAR} was not built from {commit}: run ./mvnw package -Pquick")
    return commit


def record_http_api(commit: str, destination: Path) -> None:
    requests = destination / f"http-tests-{commit}"
    requests.mkdir()
    for file in Path("http-tests").glob("*.http"):
        shutil.copy(file, requests)
    document = gzip.compress(Path("docs/openapi.json").read_bytes(), mtime=0)
    (destination / f"openapi-{commit}.json.gz").write_bytes(document)


def client_baselines() -> dict[Path, bytes]:
    """Builds the clients, and returns the new content of the files that describe their public APIs."""
    libraries = [api.parent.parent for api in Path("clients/java").glob("*/src/api")]
    modules = ",".join(library.name for library in libraries)
    options = ["-DskipTests", "-Dmaven.javadoc.skip", "-Dmaven.source.skip"]
    subprocess.check_call(["./mvnw", "-q", "-f", "clients/java", "-pl", modules, "-am", *options, "clean", "package"])
    baselines = {}
    for library in libraries:
        (jar,) = (file for file in library.glob("target/*.jar") if not file.stem.endswith("-tests"))
        baselines[library / "src/api/baseline.jar"] = jar.read_bytes()

    subprocess.check_call("clients/conformance/prepare")
    interpreter = os.path.abspath("target/tools/python/bin/python")
    python = output_of("env", "PYTHONPATH=src", interpreter, "tests/public_api.py", cwd="clients/python")
    typescript = output_of("node", "target/test/public-api.js", cwd="clients/typescript")
    baselines[Path("clients/python/tests/released-api.txt")] = python.encode()
    baselines[Path("clients/typescript/test/released-api.txt")] = typescript.encode()
    return baselines


def chart_defaults() -> bytes:
    lines = Path("k8s/chart/values.yaml").read_text().splitlines()
    values = [line for line in lines if line and not line.lstrip().startswith("#")]
    header = "# The defaults of the latest release, which helm upgrade --reuse-values passes to newer templates."
    return "".join(f"{line}\n" for line in (header, *values)).encode()


def remove_previous_api() -> None:
    """Removes the requests and the API document of the previous release, and the breaks of its APIs. Its data stays."""
    previous = COMMITS.read_text().split()[-1]
    requests, document = f"http-tests-{previous}", f"openapi-{previous}.json.gz"
    shutil.rmtree(RELEASES / requests)
    (RELEASES / document).unlink()
    checksums = CHECKSUMS.read_text().splitlines(keepends=True)
    CHECKSUMS.write_text("".join(line for line in checksums if requests not in line and document not in line))
    header = takewhile(lambda line: line.startswith("#"), BREAKS.read_text().splitlines(keepends=True))
    BREAKS.write_text("".join(header))


def add_release(commit: str, files: Path) -> None:
    with CHECKSUMS.open("a") as checksums:
        for file in sorted(filter(Path.is_file, files.rglob("*"))):
            name = file.relative_to(files)
            (RELEASES / name).parent.mkdir(exist_ok=True)
            shutil.copy(file, RELEASES / name)
            checksums.write(f"{hashlib.sha256(file.read_bytes()).hexdigest()}  {name}\n")
    with COMMITS.open("a") as commits:
        commits.write(f"{commit}\n")


def main() -> None:
    argparse.ArgumentParser(prog="python3 tools/packages/record", description=__doc__).parse_args()
    os.chdir(Path(__file__).resolve().parents[3])
    commit = commit_to_record()
    with tempfile.TemporaryDirectory() as directory:
        files = Path(directory)
        record_data(JAR, commit, files)
        record_http_api(commit, files)
        baselines = client_baselines() | {CHART_VALUES: chart_defaults()}
        # The checkout changes only after all steps have succeeded.
        remove_previous_api()
        add_release(commit, files)
        for path, content in baselines.items():
            path.write_bytes(content)
    print(f"Recorded {commit}. The remaining steps are in docs/internals/releasing.md.")


if __name__ == "__main__":
    main()
