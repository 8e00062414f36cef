// What a user writes with openapi-fetch and the types that openapi-typescript makes of the API's document.
import { deepStrictEqual, strictEqual } from 'node:assert'
import createClient from 'openapi-fetch'
import type { paths } from './schema'

const name = 'openapi-fetch'

async function work(origin: string) {
  const api = createClient<paths, `application/${string}json`>({ baseUrl: origin })

  const lock = { path: { name } }
  const alice = await api.POST('/api/v1/locks/{name}/acquire', {
    params: lock,
    body: { owner: 'alice', ttl: '1m', mode: 'X' },
  })
  strictEqual(alice.data!.state, 'HELD')
  const carol = await api.POST('/api/v1/locks/{name}/acquire', { params: lock, body: { owner: 'carol' } })
  strictEqual(carol.error!.code, 'lock-held')
  strictEqual(carol.error!.holder, 'alice')
  const bob = await api.POST('/api/v1/locks/{name}/acquire', {
    params: { ...lock, query: { poll: '0s' } },
    body: { owner: 'bob', ttl: '1m', wait: '1m', claim: '30s' },
  })
  strictEqual(bob.data!.state, 'WAITING')
  await api.POST('/api/v1/locks/{name}/release', {
    params: lock,
    body: { session: alice.data!.session, token: alice.data!.token! },
  })
  const granted = await api.GET('/api/v1/tickets/{ticket}', {
    params: { path: { ticket: bob.data!.ticket! }, query: { wait: '10s' } },
  })
  strictEqual(granted.data!.state, 'HELD')
  const released = await api.POST('/api/v1/locks/{name}/release', {
    params: lock,
    body: { session: granted.data!.session, token: granted.data!.token! },
  })
  strictEqual(released.data!.state, 'RELEASED')

  const queue = { path: { queue: name } }
  await api.PUT('/api/v1/queues/{queue}', { params: queue, body: { visibility: '1m' } })
  const sent = await api.POST('/api/v1/queues/{queue}/messages', {
    params: { ...queue, query: { group: 'acme' } },
    body: { invoice: 4711 },
  })
  const received = await api.POST('/api/v1/queues/{queue}/receive', { params: queue, body: { wait: '10s' } })
  const messages = received.data!.messages
  strictEqual(messages.length, 1)
  strictEqual(messages[0].id, sent.data!.id)
  deepStrictEqual(messages[0].body, { invoice: 4711 })
  const done = await api.DELETE('/api/v1/queues/{queue}/receipts/{receipt}', {
    params: { path: { queue: name, receipt: messages[0].receipt } },
  })
  strictEqual(done.response.status, 204)

  const entry = { path: { cache: name, key: 'alice' } }
  await api.PUT('/api/v1/caches/{cache}', { params: { path: { cache: name } }, body: { ttl: '5m' } })
  await api.PUT('/api/v1/caches/{cache}/entries/{key}', { params: entry, body: { name: 'Alice' } })
  const read = await api.GET('/api/v1/caches/{cache}/entries/{key}', { params: entry })
  deepStrictEqual(read.data, { name: 'Alice' })
}

work(process.argv[2]).then(() => console.log('done'))
