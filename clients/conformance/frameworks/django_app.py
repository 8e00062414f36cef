"""Increments a counter with a read and a write, which only the lock makes atomic."""

from django.conf import settings
from django.core.cache import cache
from django.core.wsgi import get_wsgi_application
from django.db import connection
from django.http import HttpRequest, HttpResponse
from django.urls import path

from holdfast_client import Holdfast

settings.configure(
    ALLOWED_HOSTS=["127.0.0.1"],
    CACHES={"default": {"BACKEND": "holdfast_client.django.cache.HoldfastCache", "OPTIONS": {"cache_timeout": 15}}},
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}},
    DEBUG_PROPAGATE_EXCEPTIONS=True,
    ROOT_URLCONF=__name__,
)
app = get_wsgi_application()
holdfast = Holdfast()
counters = holdfast.cache("counters")

# With --preload, the workers are forked from a process that has used the client.
with holdfast.lock("migration"):
    cache.get_or_set("greeting", lambda: "hello", None)


def ready(_request: HttpRequest) -> HttpResponse:
    return HttpResponse()


def increment(_request: HttpRequest, key: str) -> HttpResponse:
    with holdfast.lock(key):
        entry = counters.get(key)
        value = entry.value + 1 if entry else 1
        # Django refuses queries if an event loop is running on this thread.
        with connection.cursor() as cursor:
            cursor.execute("select 1")
        counters.set(key, value)
        cache.set(key, value)
        assert cache.get_many([key, "greeting"]) == {key: value, "greeting": "hello"}
    return HttpResponse(str(value))


urlpatterns = [path("ready", ready), path("increment/<key>", increment)]
