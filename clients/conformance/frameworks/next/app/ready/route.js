// The first request makes Next.js replace the global fetch with a caching one, before the client is loaded.
export const dynamic = "force-dynamic";

export function GET() {
  return new Response();
}
