import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import { type AddressInfo, Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { GomqError, JOB_WAIT_MS_MAX, TAKE_WAIT_MS_MAX } from '@gomq/protocol'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { dropForwardedIf } from '../../../../src/node/http/leader-proxy.js'
import { startBroker } from '../../../harness/broker-process.js'
import { put } from '../../../harness/http-client.js'
import { startMember } from '../../../harness/http-member.js'

const hostOf = (url: string) => url.replace('http://', '')

describe('HTTP at a broker that does not lead', () => {
  test('is answered by the leader, including bodies and refusals', async () => {
    const leader = await startBroker()
    const member = await startMember(() => `127.0.0.1:${leader.http!.port}`)
    const published = await fetch(`${member}/pub`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', origin: member },
      body: JSON.stringify({ topic: 'A', body: 'hello' }),
    })
    expect(await published.json()).toMatchObject({ durability: 'synced' })
    const page = await fetch(`${member}/messages?topic=A`)
    expect(await page.json()).toMatchObject({ message_list: [{ value: 'hello' }] })
    const refused = await fetch(`${member}/messages?topic=%23`)
    expect([refused.status, await refused.json()]).toMatchObject([400, { code: 'INVALID_TOPIC' }])
    expect(await (await fetch(`${member}/v1/cluster`)).json()).toMatchObject({ id: leader.broker.id })
    expect(await (await fetch(`${member}/v1/cluster?local=true`)).json()).toMatchObject({ id: 'member' })
    expect((await fetch(`${member}/readyz`)).status).toBe(200)
  })

  test.for(['leader', 'member'] as const)('a refusal by the %s reaches a client that sends on', async (door) => {
    const leader = await startBroker()
    const address = `127.0.0.1:${leader.http!.port}`
    const { port } = new URL(door === 'leader' ? `http://${address}` : await startMember(() => address))
    const body = Buffer.alloc(30_000_000, ' ')
    const socket = new Socket().connect(Number(port), '127.0.0.1').on('error', () => {})
    onTestFinished(() => void socket.destroy())
    socket.write(`POST /v1/publish HTTP/1.1\r\nhost: localhost\r\ncontent-length: ${body.length}\r\n`)
    socket.write('content-type: application/json\r\n\r\n')
    // Like many clients, this one reads only after it has written all.
    expect(await new Promise((resolve) => socket.write(body, resolve))).toBeFalsy()
    expect(await text(socket)).toMatch(/^HTTP\S+ 413 .*connection: close.*MESSAGE_TOO_LARGE/is)
  })

  test('leaves connections for its probes while the leader hangs', async () => {
    const held: ServerResponse[] = []
    const leader = createServer((_, response) => void held.push(response)).listen(0, '127.0.0.1')
    onTestFinished(() => void leader.close().closeAllConnections())
    await once(leader, 'listening')
    const address = `127.0.0.1:${(leader.address() as AddressInfo).port}`
    const member = await startMember(() => address, {}, undefined, undefined, 64)
    const wait = () => fetch(`${member}/v1/jobs?id=1&waitMs=60000`)
    const waits = Array.from({ length: 62 }, wait)
    await expect.poll(() => held.length).toBe(62)
    const refused = await wait()
    expect([refused.status, refused.headers.get('connection')]).toEqual([429, 'close'])
    expect(await refused.json()).toMatchObject({
      subcode: 'BUSY',
      detail: expect.stringMatching(/^62 .*--http-connections-max/),
    })
    expect((await fetch(`${member}/readyz`)).status).toBe(200)
    for (const response of held) response.end()
    expect(new Set((await Promise.all(waits)).map(({ status }) => status))).toEqual(new Set([200]))
  })

  test('keeps all three connections of a request open for longer than the request may ask to wait', async () => {
    const leader = await startBroker()
    const member = await startMember(() => `127.0.0.1:${leader.http!.port}`)
    const spy = vi.spyOn(Socket.prototype, 'setTimeout')
    onTestFinished(() => spy.mockRestore())
    await (await fetch(`${member}/v1/groups`)).json()
    const limitsMs = spy.mock.calls.map(([ms]) => ms).filter((ms) => ms > 0)
    expect(limitsMs.length).toBeGreaterThanOrEqual(3)
    expect(Math.min(...limitsMs)).toBeGreaterThan(Math.max(JOB_WAIT_MS_MAX, TAKE_WAIT_MS_MAX) + 5_000)
  })

  test('ends a request for messages at the leader when the worker hangs up, and lets it repeat a lost one', async () => {
    const leader = await startBroker()
    const member = await startMember(() => `127.0.0.1:${leader.http!.port}`)
    const send = (method: string, path: string, body: object, signal: AbortSignal | null = null) =>
      fetch(member + path, {
        method,
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
        signal,
      })
    const untilWaiting = (count: number) =>
      expect.poll(() => leader.broker.listing.group('g')!.members.length, { timeout: 10_000 }).toBe(count)
    await send('PUT', '/v1/groups', { name: 'g', filters: ['A'] })
    const stop = new AbortController()
    const closed = send('POST', '/v1/groups/take', { name: 'g', waitMs: 20_000 }, stop.signal).catch(() => 'closed')
    await untilWaiting(1)
    stop.abort()
    await Promise.all([closed, untilWaiting(0)])
    await send('POST', '/pub', { topic: 'A', body: 'one' })
    const taken = await send('POST', '/v1/groups/take', { name: 'g' })
    expect(await taken.json()).toMatchObject({ items: [{ value: 'one', attempt: 1 }] })

    const dying = createServer((request) => request.socket.destroy()).listen(0, '127.0.0.1')
    onTestFinished(() => void dying.close())
    await once(dying, 'listening')
    const other = await startMember(() => `127.0.0.1:${(dying.address() as AddressInfo).port}`)
    const lost = await fetch(`${other}/v1/groups/settle`, { method: 'POST' })
    expect(await lost.json()).toMatchObject({ status: 503, code: 'UNAVAILABLE', retriable: true })
  })

  test("ends a worker's waiting request when it stops", async () => {
    const leader = await startBroker()
    await put(leader, '/v1/groups', { name: 'g', filters: ['A'] })
    let known = { state: '' }
    const member = await startMember(
      () => `127.0.0.1:${leader.http!.port}`,
      {},
      undefined,
      (broker) => {
        known = broker
      },
    )
    const [headers, body] = [{ 'content-type': 'application/json' }, JSON.stringify({ name: 'g', waitMs: 20_000 })]
    const waiting = fetch(`${member}/v1/groups/take`, { method: 'POST', headers, body })
    await expect.poll(() => leader.broker.listing.group('g')!.members.length, { timeout: 10_000 }).toBe(1)
    known.state = 'stopping'
    expect((await waiting).status).toBe(503)
  })

  test("streams events at once, and ends the leader's stream when the client closes its own", async () => {
    const leader = await startBroker()
    const member = await startMember(() => `127.0.0.1:${leader.http!.port}`)
    const stop = new AbortController()
    const stream = await fetch(`${member}/v1/subscribe?topic=A&from=earliest`, { signal: stop.signal })
    const events = stream.body!.pipeThrough(new TextDecoderStream())[Symbol.asyncIterator]()
    const headers = { 'content-type': 'application/json' }
    const body = JSON.stringify({ topic: 'A', body: 'live' })
    expect((await fetch(`${member}/pub`, { method: 'POST', headers, body })).status).toBe(200)
    let text = ''
    while (!text.includes('live')) {
      const { done, value } = await events.next()
      expect(done, `the stream has ended: ${text}`).toBe(false)
      text += value
    }
    expect(leader.broker.stats['subscriptions']).toBe(1)
    stop.abort()
    await expect.poll(() => leader.broker.stats['subscriptions']).toBe(0)
  })

  test("lets a browser's EventSource reconnect while there is no leader, because it would give up after a 503", async () => {
    const refusal = () => {
      throw new GomqError('NO_LEADER', 'nobody leads')
    }
    const member = await startMember(() => undefined, { users: { count: 0 }, openLocalSubscriber: refusal })
    const ask = (accept: string) => fetch(`${member}/v1/subscribe?topic=a`, { headers: { accept } })
    expect((await ask('*/*')).status).toBe(503)
    const stream = await ask('text/event-stream')
    expect([stream.status, stream.headers.get('content-type')]).toEqual([200, 'text/event-stream; charset=utf-8'])
    expect(await stream.text()).toMatch(/^retry: 1000\nevent: end\ndata: \{.*"code":"NO_LEADER".*\}\n\n$/)
  })

  test('answers 503 with Retry-After if two brokers each take the other one for the leader', async () => {
    let other = ''
    const one = await startMember(() => other)
    other = hostOf(await startMember(() => hostOf(one)))
    const answer = await fetch(`${one}/v1/topics`)
    expect(answer.status).toBe(503)
    expect(answer.headers.get('retry-after')).toBe('1')
    expect(await answer.json()).toMatchObject({ code: 'NO_LEADER' })
    expect((await fetch(`${one}/v1/cluster`)).status).toBe(200)
  })

  test('answers 503 with Retry-After if the leader cannot be reached, and still shows the cluster', async () => {
    const gone = createServer()
    await new Promise<void>((resolve) => gone.listen(0, '127.0.0.1', resolve))
    const where = `127.0.0.1:${(gone.address() as AddressInfo).port}`
    await new Promise((resolve) => gone.close(resolve))
    const member = await startMember(() => where)
    const answer = await fetch(`${member}/pub`, { method: 'POST', body: '{}' })
    expect([answer.status, answer.headers.get('retry-after')]).toEqual([503, '1'])
    expect(await (await fetch(`${member}/v1/cluster`)).json()).toMatchObject({ id: 'member' })
  })

  test('ends the requests and streams of a former leader, whose machine may be gone', async () => {
    const silent = createServer((request, response) => {
      if (request.url!.startsWith('/v1/subscribe')) response.writeHead(200).write(': connected\n\n')
    })
    await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve))
    onTestFinished(() => {
      silent.closeAllConnections()
      silent.close()
    })
    let epoch = 1
    const where = `127.0.0.1:${(silent.address() as AddressInfo).port}`
    const member = await startMember(
      () => where,
      {},
      () => epoch,
    )
    const stream = await fetch(`${member}/v1/subscribe?topic=a`)
    const answer = fetch(`${member}/v1/topics`)
    await once(silent, 'request')
    epoch = 2
    await expect(stream.text()).rejects.toThrow('terminated')
    expect((await answer).status).toBe(503)
  })

  test('answers that the outcome is unknown if the leader is lost before it answers', async () => {
    const broken = createServer((request) => request.socket.destroy())
    await new Promise<void>((resolve) => broken.listen(0, '127.0.0.1', resolve))
    onTestFinished(() => void broken.close())
    const member = await startMember(() => `127.0.0.1:${(broken.address() as AddressInfo).port}`)
    const answer = await fetch(`${member}/pub`, { method: 'POST', body: '{}' })
    expect([answer.status, await answer.json()]).toMatchObject([409, { code: 'OUTCOME_UNKNOWN', retriable: false }])
    expect(answer.headers.get('retry-after')).toBeNull()
    for (const repeatable of [{ method: 'POST', body: '{}', headers: { 'idempotency-key': 'k' } }, { method: 'GET' }]) {
      const again = await fetch(`${member}/pub`, repeatable)
      expect([again.status, await again.json()]).toMatchObject([503, { code: 'UNAVAILABLE', retriable: true }])
      expect(again.headers.get('retry-after')).toBe('1')
    }
  })
})

describe('while the leader changes', () => {
  const patientMember = (leader: () => string | undefined, onMade?: (broker: { state: string }) => void) =>
    startMember(leader, {}, undefined, onMade, 64, 600_000)

  async function echoingLeader(isClosing: boolean) {
    const server = createServer(async (request, response) =>
      response.end(request.headers['note'] + (await text(request))),
    )
    dropForwardedIf(server, () => isClosing)
    onTestFinished(() => void server.close())
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return `127.0.0.1:${(server.address() as AddressInfo).port}`
  }

  test.each([
    ['POST', 300_000],
    ['DELETE', 0],
  ])('a %s that a stopping leader drops reaches the next one unchanged', async (method, bytes) => {
    const leaders = [await echoingLeader(true), undefined, await echoingLeader(false)]
    const [member, body] = [await patientMember(() => leaders.shift()), 'x'.repeat(bytes)]
    const answer = await fetch(`${member}/pub`, { method, body, headers: { note: 'ü' } })
    expect([answer.status, (await answer.text()) === `ü${body}`, leaders]).toEqual([200, true, []])
  })

  test('held requests are limited, leave health checks alone, and end when their broker stops', async () => {
    let known = { state: '' }
    const member = await patientMember(
      () => undefined,
      (broker) => {
        known = broker
      },
    )
    const statuses = Array.from({ length: 63 }, async () => (await fetch(`${member}/pub`, { method: 'POST' })).status)
    expect(await Promise.race(statuses)).toBe(429)
    expect((await fetch(`${member}/healthz`)).status).toBe(200)
    known.state = 'stopping'
    expect((await Promise.all(statuses)).filter((status) => status === 503)).toHaveLength(62)
  })

  test('the state of the cluster is shown at once', async () => {
    expect((await fetch(`${await patientMember(() => undefined)}/v1/cluster`)).status).toBe(200)
  })
})

test('a member whose disk is completely full is not ready', async () => {
  const member = await startMember(() => undefined, { disk: { isFull: true } })
  const answer = await fetch(`${member}/readyz`)
  expect([answer.status, await answer.json()]).toMatchObject([503, { code: 'DISK_FULL' }])
})
