import { createServer, type Server } from 'node:net'
import { connectPacketWith, GomqError } from '@gomq/protocol'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { parseAddress } from '../../../src/node/connecting/address.js'
import { Connection } from '../../../src/node/connecting/connection.js'
import { Link } from '../../../src/node/connecting/link.js'

const servers: Server[] = []
afterEach(() => {
  for (const server of servers.splice(0)) server.close()
})

/** Starts a server that accepts connections and sends nothing. */
async function listen(): Promise<string> {
  const server = createServer((socket) => socket.resume().on('error', () => {}))
  servers.push(server)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return `127.0.0.1:${(server.address() as { port: number }).port}`
}

function linkTo(
  addresses: string[],
  connectTimeoutMs = 60_000,
  greet?: (link: Link, opens: number) => void,
  waitForBrokerMs = 0,
) {
  const log: string[] = []
  const link: Link = new Link(
    {
      addresses: addresses.map(parseAddress),
      connectTimeoutMs,
      waitForBrokerMs,
      reconnectMinMs: 1,
      reconnectMaxMs: 4,
      random: { next: () => 0.5 },
      credentials: {},
    },
    {
      handleOpen: () => {
        log.push('open')
        if (greet === undefined) link.handleEstablished(1000)
        else greet(link, log.filter((line) => line === 'open').length)
      },
      handlePacket() {},
      handleProgress() {},
      handlePause() {},
      handleBlocked() {},
      handleLost: (error) => void log.push(`lost ${error.code}`),
      handleClosed: () => void log.push('closed'),
      handleReconnecting: (attempt, delayMs) => void log.push(`reconnecting ${attempt} ${delayMs}`),
      isInHurry: () => false,
    },
  )
  return { link, log }
}

test('a client tries each address once, and reports the last failure', async () => {
  const { link, log } = linkTo(['127.0.0.1:1', '127.0.0.1:2'])
  await expect(link.connect()).rejects.toThrow(/127\.0\.0\.1:2/)
  expect(log).toEqual(['closed', 'closed'])
})

test('a client waits for a broker that starts later for as long as the option says, but not if waiting cannot help', async () => {
  const address = await listen()
  const port = Number(address.split(':')[1])
  await new Promise((resolve) => servers.pop()!.close(resolve))
  const early = linkTo([address], 60_000, undefined, 100)
  // Each attempt takes 30 ms. The pause of 50 ms after the first one ends in time, the next pause would not.
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => 30 * early.log.length)
  onTestFinished(() => clock.mockRestore())
  await expect(early.link.connect()).rejects.toMatchObject({ code: 'UNAVAILABLE' })
  expect(early.log).toEqual(['closed', 'closed'])
  clock.mockRestore()

  const { link } = linkTo([address], 60_000, undefined, Number.POSITIVE_INFINITY)
  const connecting = link.connect()
  setTimeout(() => servers.push(createServer((socket) => socket.resume()).listen(port, '127.0.0.1')), 100)
  await connecting
  await link.close(new GomqError('CLOSED', ''))

  const refuse = (each: Link) => each.disconnect(new GomqError('AUTH_FAILED', ''))
  const refused = linkTo(['127.0.0.1:1', address], 60_000, refuse, Number.POSITIVE_INFINITY)
  await expect(refused.link.connect()).rejects.toMatchObject({ code: 'AUTH_FAILED' })
})

test('a client reconnects after a loss, with random pauses between half and all of a growing limit, until it is closed', async () => {
  const { link, log } = linkTo(['127.0.0.1:1', await listen()])
  await link.connect()
  link.disconnect(new GomqError('KEEP_ALIVE_TIMEOUT', ''))
  await expect.poll(() => log.filter((line) => line === 'open').length).toBe(2)
  expect(log).toEqual([
    'closed',
    'open',
    'closed',
    'lost KEEP_ALIVE_TIMEOUT',
    'reconnecting 1 0.75',
    'closed',
    // The delay grows only after all addresses have been tried.
    'reconnecting 2 0.75',
    'open',
  ])
  const closing = [link.close(new GomqError('CLOSED', '')), link.close(new GomqError('CLOSED', ''))]
  await Promise.all(closing)
  expect(log.slice(8)).toEqual(['closed', 'lost CLOSED'])
})

test('a client that is closed before it connects, between attempts, or twice, settles and stays closed', async () => {
  const never = linkTo([await listen()])
  await never.link.close(new GomqError('CLOSED', ''))
  await expect(never.link.connect()).rejects.toMatchObject({ code: 'CLOSED' })
  const between = linkTo([await listen()])
  await between.link.connect()
  servers.at(-1)!.close()
  between.link.disconnect(new GomqError('KEEP_ALIVE_TIMEOUT', ''))
  await expect.poll(() => between.log.some((line) => line.startsWith('reconnecting 3'))).toBe(true)
  await between.link.close(new GomqError('CLOSED', ''))
  const { length } = between.log
  await new Promise((resolve) => setTimeout(resolve, 30))
  expect(between.log.length).toBe(length)
})

test('a client connects at once to the leader that a broker names, also if that address was not given', async () => {
  const leader = await listen()
  let connections = 0
  servers.at(-1)!.on('connection', () => connections++)
  const { link, log } = linkTo([await listen(), '127.0.0.1:1'], 60_000, (to, opens) => {
    if (opens === 1) to.disconnect(new GomqError('NOT_LEADER', ''), leader)
    else to.handleEstablished(1000)
  })
  await link.connect()
  expect(log).toEqual(['open', 'closed', 'open'])
  expect(connections).toBe(1)
  await link.close(new GomqError('CLOSED', ''))
})

test('a client that has never reached a named leader gives it half a second when it reconnects', async () => {
  const [leader, balancer] = [await listen(), await listen()]
  const { link } = linkTo([balancer], 60_000, (to, opens) => {
    if (opens === 1) to.handleEstablished(1000)
  })
  const destroy = vi.spyOn(Connection.prototype, 'destroy')
  onTestFinished(() => link.close(new GomqError('CLOSED', '')).finally(() => destroy.mockRestore()))
  await link.connect()
  link.disconnect(new GomqError('NOT_LEADER', ''), leader)
  await expect.poll(() => destroy.mock.calls.join()).toContain(`${leader} did not answer within 500 ms`)
})

test('a client stops following two brokers that name each other as leader', async () => {
  const both = [await listen(), await listen()]
  const { link, log } = linkTo(both, 300, (to, opens) =>
    to.disconnect(new GomqError('NOT_LEADER', ''), both[opens % 2]),
  )
  await expect(link.connect()).rejects.toMatchObject({ code: 'NOT_LEADER' })
  expect(log.filter((line) => line === 'open').length).toBeLessThan(30)
})

test('a client waits for a cluster without a leader, and reports it if none is elected in time', async () => {
  const brokers = [await listen(), await listen()]
  const elects = linkTo(brokers, 60_000, (to, opens) => {
    if (opens < 4) to.disconnect(new GomqError('NO_LEADER', ''))
    else to.handleEstablished(1000)
  })
  await elects.link.connect()
  await elects.link.close(new GomqError('CLOSED', ''))
  const never = linkTo(brokers, 300, (to) => to.disconnect(new GomqError('NO_LEADER', 'nobody leads')))
  await expect(never.link.connect()).rejects.toMatchObject({ code: 'NO_LEADER', message: 'nobody leads' })
})

test("a client ignores a leader's address that is not valid", async () => {
  const { link } = linkTo([await listen(), await listen()], 60_000, (to, opens) => {
    if (opens === 1) to.disconnect(new GomqError('NOT_LEADER', ''), 'no address at all')
    else to.handleEstablished(1000)
  })
  await link.connect()
  await link.close(new GomqError('CLOSED', ''))
})

test('a client resets a connection that it gives up, so that no pending bytes arrive late', async () => {
  const ends: string[] = []
  const { link } = linkTo([await listen()], 30, () => undefined)
  servers[0]!.on('connection', (socket) => socket.on('error', (error) => ends.push(error.message)))
  await expect(link.connect()).rejects.toMatchObject({ code: 'UNAVAILABLE' })
  await expect.poll(() => ends).toEqual([expect.stringContaining('ECONNRESET')])
})

test.each([true, false])('a client returns to its broker only if it was itself the silent one: %s', async (isStale) => {
  const [leader, member] = [await listen(), await listen()]
  const { link, log } = linkTo([leader, member], 60_000, (to, opens) => {
    if (opens === 2) to.disconnect(new GomqError('NOT_LEADER', ''), leader)
    else to.handleEstablished(1000)
  })
  onTestFinished(() => link.close(new GomqError('CLOSED', '')))
  await link.connect()
  link.disconnect(new GomqError('KEEP_ALIVE_TIMEOUT', ''), undefined, isStale)
  await expect.poll(() => log.filter((line) => line === 'open').length).toBe(3)
  expect(`${link.address.host}:${link.address.port}`).toBe(isStale ? leader : member)
})

test('a client avoids a leader that accepted its connection and did not answer, though a member names it again', async () => {
  const [leader, member] = [await listen(), await listen()]
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0)
  onTestFinished(() => clock.mockRestore())
  const { link, log } = linkTo([member], 60_000, (to) => {
    // The second attempt goes to the leader, which hangs.
    const attempt = log.filter((line) => line === 'closed').length + 1
    if (attempt === 1 || attempt === 3) to.disconnect(new GomqError('NOT_LEADER', ''), leader)
    if (attempt > 3) to.handleEstablished(1000)
  })
  onTestFinished(() => link.close(new GomqError('CLOSED', '')))
  await link.connect()
  expect(`${link.address.host}:${link.address.port}`).toBe(member)
})

/** Starts a server that closes each connection, after this answer. */
async function listenAndClose(answer = ''): Promise<string> {
  const address = await listen()
  servers.at(-1)!.on('connection', (socket) => socket.end(answer))
  return address
}

test.each(['', 'HTTP/1.1 400 Bad Request\r\n\r\n'])(
  'a client asks each address for a detour, even if its time is up, after the answer %j from the leader',
  async (answer) => {
    const [leader, down] = [await listenAndClose(answer), await listenAndClose()]
    const { link, log } = linkTo([await listen(), down, await listen()], 60_000, (to, opens) => {
      if (opens === 1) to.disconnect(new GomqError('NOT_LEADER', ''), leader)
      if (opens < 4) return
      to.send(connectPacketWith({ agent: 'test' }))
      to.handleEstablished(1000)
    })
    const sent = new Promise((resolve) => servers.at(-1)!.on('connection', (socket) => socket.on('data', resolve)))
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => 60_000 * log.length)
    onTestFinished(() => clock.mockRestore())
    onTestFinished(() => link.close(new GomqError('CLOSED', '')))
    await link.connect()
    expect(String(await sent)).toContain(leader)
  },
)

test('a client gives up in time if members keep naming a leader that it cannot reach', async () => {
  const leader = await listenAndClose()
  const { link, log } = linkTo([await listen(), await listen()], 60_000, (to, opens) => {
    if (opens === 1) to.disconnect(new GomqError('NO_LEADER', ''))
    else if (opens === 20) void to.close(new GomqError('CLOSED', ''))
    else if (opens % 2 === 0) to.disconnect(new GomqError('NOT_LEADER', ''), leader)
  })
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => 60_000 * log.length)
  onTestFinished(() => clock.mockRestore())
  await expect(link.connect()).rejects.toMatchObject({ code: 'UNAVAILABLE' })
})
