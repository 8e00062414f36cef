"""Runs the tests of the backends with Django 6, and Django's own tests if HOLDFAST_DJANGO_TESTS names their folder."""

import os
import subprocess
import sys
from pathlib import Path

import django
import pytest
from support import Launcher

TESTS = Path(__file__).parent
DJANGO6 = TESTS.parents[2] / "target/tools/django6/bin/python"


@pytest.mark.skipif(django.VERSION >= (6,), reason="these tests are already running with Django 6")
@pytest.mark.skipif(not DJANGO6.exists(), reason="run clients/conformance/prepare")
def test_backends_work_with_django_6(url: str) -> None:
    command = [
        str(DJANGO6),
        "-m",
        "pytest",
        "-q",
        *(f"test_django_{each}.py" for each in ("cache", "sessions", "tasks")),
    ]
    subprocess.run(command, cwd=TESTS, env=os.environ | {"HOLDFAST_TEST_URL": url}, check=True, timeout=900)


@pytest.mark.skipif("HOLDFAST_DJANGO_TESTS" not in os.environ, reason="needs the tests of Django's source distribution")
def test_cache_passes_djangos_own_tests(launch: Launcher) -> None:
    assert launch("django_suite.py", os.environ["HOLDFAST_DJANGO_TESTS"]).wait() == 0


def test_client_does_not_import_django() -> None:
    program = "import sys, holdfast_client; sys.exit('django' in sys.modules)"
    subprocess.run([sys.executable, "-c", program], cwd=TESTS.parent / "src", check=True)
