"""Carries the OpenTelemetry context from a sender to the handler, if the OpenTelemetry API is installed."""

import sys
from collections.abc import Mapping
from contextlib import AbstractContextManager, nullcontext


def _in_use() -> bool:
    """An application that traces has imported the API. The others do not pay for loading it."""
    return "opentelemetry.trace" in sys.modules


def trace_headers() -> dict[str, str]:
    """Returns the W3C headers of the current span, which the server copies to the attributes of messages."""
    headers: dict[str, str] = {}
    if _in_use():
        from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator

        TraceContextTextMapPropagator().inject(headers)
    return headers


def consumer_span(destination: str, message_id: str, attributes: Mapping[str, str]) -> AbstractContextManager[object]:
    if not _in_use():
        return nullcontext()
    from opentelemetry import trace
    from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator

    return trace.get_tracer("holdfast_client").start_as_current_span(
        f"process {destination}",
        TraceContextTextMapPropagator().extract(attributes),
        trace.SpanKind.CONSUMER,
        {
            "messaging.system": "holdfast",
            "messaging.operation.type": "process",
            "messaging.destination.name": destination,
            "messaging.message.id": message_id,
        },
    )
