"""The settings of the Django project in the tests, and of its workers."""

import json
import os

SECRET_KEY = "test"
INSTALLED_APPS = ["holdfast_client.django"]
TASKS = {
    "default": {
        "BACKEND": "holdfast_client.django.tasks.HoldfastBackend",
        "QUEUES": ["default", "other"],
        "OPTIONS": json.loads(os.environ.get("TASK_OPTIONS", '{"url": "http://127.0.0.1:1"}')),
    }
}
