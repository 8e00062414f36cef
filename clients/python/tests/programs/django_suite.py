"""Runs Django's own tests of caches, cached sessions and the cache middleware: django_suite.py CACHE TESTS_FOLDER."""

import os
import sys
import unittest
from importlib import import_module

import django
from django.conf import settings
from django.test import TestCase, override_settings
from django.test.runner import DiscoverRunner

name, folder = sys.argv[1:]
sys.path.insert(0, folder)


def alias(suffix: str, **more: object) -> dict[str, object]:
    options = {"cache": name + suffix, "cache_timeout": 60}
    backend = "holdfast_client.django.cache.HoldfastCache"
    return {"BACKEND": backend, "LOCATION": os.environ["HOLDFAST_URL"], "OPTIONS": options, **more}


settings.configure(
    CACHES={"default": alias("")},
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}},
    INSTALLED_APPS=["django.contrib.sessions", "cache", "sessions_tests"],
    SECRET_KEY="test",
    USE_TZ=False,
)
django.setup()
caching, sessions = import_module("cache.tests"), import_module("sessions_tests.tests")

OurSessionTests = type(
    "OurSessionTests",
    (sessions.SessionTestsMixin, TestCase),
    {"backend": import_module("holdfast_client.django.sessions").SessionStore},
)
CASES = [
    ((caching.BaseCacheTests, TestCase), caching.caches_setting_for_tests(alias(""), {"cull", "zero_cull"})),
    ((caching.CacheMiddlewareTest,), {"default": alias(""), "other": alias("-other", TIMEOUT="1")}),
    ((OurSessionTests,), {"default": alias("")}),
    ((sessions.CacheSessionTests,), {"default": alias("")}),
    ((sessions.CacheDBSessionTests,), {"default": alias("")}),
]
suite = unittest.TestSuite()
for bases, caches in CASES:
    case = override_settings(CACHES=caches)(type(bases[0].__name__, bases, {}))
    suite.addTests(unittest.defaultTestLoader.loadTestsFromTestCase(case))

runner = DiscoverRunner()
runner.setup_test_environment()
runner.setup_databases(aliases={"default"}, serialized_aliases=set())
sys.exit(not runner.run_suite(suite).wasSuccessful())
