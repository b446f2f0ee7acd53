import { expect, test } from 'vitest'
import type { ClientConnection } from '../../src/clients/client-connection.js'
import type { EngineHost } from '../../src/clients/engine-host.js'
import { SignedLogins, type TokenFault } from '../../src/clients/signed-logins.js'
import type { Scheduler } from '../../src/scheduler.js'

const EXPIRED: TokenFault = { reason: 'expired', message: 'over' }

test('tokens that expire together are closed over many turns, each once, and an ended connection is forgotten', () => {
  let [nowMs, isExpired] = [0, false]
  const turns: (() => void)[] = []
  const scheduler = { nowMs: () => nowMs, schedule: (_: number, run: () => void) => turns.push(run) }
  const host = { step: (run: () => void) => run() }
  const logins = new SignedLogins(host as EngineHost, scheduler as unknown as Scheduler, () => {})
  const closed: number[] = []
  const connections = Array.from({ length: 100 }, (_, i) => {
    const refuse = () => {
      nowMs++
      closed.push(i)
    }
    return { refuse } as unknown as ClientConnection
  })
  for (const connection of connections)
    logins.add(connection, { user: 'page:ann', fault: () => (isExpired ? EXPIRED : undefined) })
  expect(logins.handleOver(connections.pop()!)).toBeUndefined()
  logins.sweep()
  expect([closed, logins.isWatching]).toEqual([[], true])

  isExpired = true
  for (let i = 0; i < 2; i++) logins.sweep()
  expect([closed.length, logins.isWatching]).toEqual([3, false])
  while (turns.length > 0) turns.shift()!()
  expect(closed).toEqual([...connections.keys()])
  expect(logins.handleOver(connections[0]!)).toBe('expired')
})
