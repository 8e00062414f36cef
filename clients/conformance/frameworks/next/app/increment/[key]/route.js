// Increments a counter with a read and a write, which only the lock makes atomic.
import { Holdfast } from "holdfast-client";

// The build loads this module too, without HOLDFAST_URL.
let holdfast;

// Next.js caches the responses of fetch only with this setting, and only in a GET route.
export const fetchCache = "default-cache";

export async function GET(_request, { params }) {
  const { key } = await params;
  holdfast ??= new Holdfast();
  const counters = holdfast.cache("counters");
  return holdfast.withLock(key, {}, async () => {
    const value = ((await counters.get(key))?.value ?? 0) + 1;
    await counters.set(key, value);
    return Response.json(value);
  });
}
