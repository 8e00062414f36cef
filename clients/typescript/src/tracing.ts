import type { ContextManager, TextMapGetter, TextMapPropagator, TracerProvider } from "@opentelemetry/api";

const SPAN_KIND_CONSUMER = 4;
const STATUS_ERROR = 2;

type Carrier = Readonly<Record<string, string>>;

interface Registry {
  context?: ContextManager;
  propagation?: TextMapPropagator<Carrier>;
  trace?: TracerProvider;
}

const GETTER: TextMapGetter<Carrier> = { keys: Object.keys, get: (carrier, name) => carrier[name] };

/** Returns the state that all copies of the OpenTelemetry API share. An optional import would fail in bundles. */
function registry(): Registry {
  return Reflect.get(globalThis, Symbol.for("opentelemetry.js.api.1")) ?? {};
}

/** Returns the active trace context as headers, which the node copies to the attributes of messages. */
export function traceHeaders(): Record<string, string> {
  const { context, propagation } = registry();
  const headers: Record<string, string> = {};
  const set = (_: Carrier, name: string, value: string) => {
    if (name === "traceparent" || name === "tracestate") headers[name] = value;
  };
  if (context) propagation?.inject(context.active(), headers, { set });
  return headers;
}

/** Runs a handler in a span that continues the trace of the message's sender. */
export function traced(queue: string, message: { id: string; attributes: Carrier }, handle: () => unknown): unknown {
  const { context, propagation, trace } = registry();
  if (!context || !trace) return handle();
  const active = context.active();
  const parent = propagation?.extract(active, message.attributes, GETTER) ?? active;
  const options = {
    kind: SPAN_KIND_CONSUMER,
    // A message without a context does not belong to the trace that started the worker.
    root: parent === active,
    attributes: {
      "messaging.system": "holdfast",
      "messaging.destination.name": queue,
      "messaging.message.id": message.id,
    },
  };
  return trace.getTracer("holdfast-client").startActiveSpan(`process ${queue}`, options, parent, async (span) => {
    try {
      return await handle();
    } catch (error) {
      span.recordException(error as Error);
      span.setStatus({ code: STATUS_ERROR });
      throw error;
    } finally {
      span.end();
    }
  });
}
