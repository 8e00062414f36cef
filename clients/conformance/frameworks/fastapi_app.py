"""Increments a counter with a read and a write, which only the lock makes atomic."""

from fastapi import FastAPI

from holdfast_client import AsyncHoldfast

app = FastAPI()
holdfast = AsyncHoldfast()
counters = holdfast.cache("counters")


@app.get("/ready")
async def ready() -> None:
    pass


@app.get("/increment/{key}")
async def increment(key: str) -> int:
    async with holdfast.lock(key):
        entry = await counters.get(key)
        value: int = entry.value + 1 if entry else 1
        await counters.set(key, value)
    return value
