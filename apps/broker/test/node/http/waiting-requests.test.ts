import { EventEmitter } from 'node:events'
import { request } from 'node:http'
import { OPERATIONS, type OperationName, requestOf } from '@gomq/api'
import { expect, onTestFinished, test } from 'vitest'
import { WaitingRequests } from '../../../src/node/http/waiting-requests.js'
import { startBroker } from '../../harness/broker-process.js'
import { basic, call, get } from '../../harness/http-client.js'
import { startMember } from '../../harness/http-member.js'

test('waits leave capacity for other users, for workers and for probes, and give it back once', () => {
  const waiting = new WaitingRequests(320)
  const add = (kind: 'take' | 'watch', user: string) => {
    const [response, socket] = [new EventEmitter(), Object.assign(new EventEmitter(), { destroyed: false })]
    waiting.add(kind, user, response, socket)
    return { response, socket }
  }
  const [first, second] = Array.from({ length: 160 }, () => add('watch', 'shop'))
  expect(() => add('watch', 'shop')).toThrow('160 is the limit')
  first!.response.emit('close')
  first!.socket.emit('close')
  second!.socket.emit('close')
  add('watch', 'shop')
  add('watch', 'shop')
  expect(() => add('watch', 'shop')).toThrow('160 is the limit')
  add('watch', 'hr')
  for (let i = 0; i < 119; i++) add('take', 'shop')
  expect(() => add('take', 'shop')).toThrow('280 is the limit')
  add('take', 'hr')
})

test('a request whose caller has hung up before it waits takes no capacity', () => {
  const waiting = new WaitingRequests(2)
  const add = (destroyed: boolean) =>
    waiting.add('watch', 'shop', new EventEmitter(), Object.assign(new EventEmitter(), { destroyed }))
  add(true)
  add(false)
  expect(() => add(false)).toThrow('1 is the limit')
})

test.each(['the leader', 'a member'])("at %s, one user's waits stop no other user, worker or probe", async (where) => {
  const leader = await startBroker(['--http-connections-max', '64'])
  const address = `127.0.0.1:${leader.http!.port}`
  const member = where === 'a member' && (await startMember(() => address, {}, undefined, undefined, 64))
  const door = member ? { http: { port: Number(new URL(member).port) } } : leader
  const logins = new Map<string, Record<string, string>>()
  const ask = (user: string, name: OperationName, input: object) => {
    const { method, url, body } = requestOf(OPERATIONS[name], input)
    return call(door, method, url, body, logins.get(user))
  }
  for (const name of ['root', 'shop', 'hr']) {
    const own = [name === 'root' ? '#' : `${name}/#`]
    const { json } = await ask('root', 'addUser', { name, publish: own, subscribe: own, administer: own })
    logins.set(name, basic(name, json['password'] as string))
  }
  /** An event stream waits like the others, but says when it has started, and has no end. */
  const stream = (user: string) =>
    new Promise<number | undefined>((resolve, reject) => {
      const path = `/v1/subscribe?topic=${user}/news`
      const asked = request({ ...door.http, host: '127.0.0.1', path, agent: false, headers: logins.get(user) })
      asked.on('response', (answer) => resolve(answer.on('error', reject).resume().statusCode)).on('error', reject)
      onTestFinished(() => void asked.destroy())
      asked.end()
    })
  const { id } = (await ask('shop', 'addJob', { queue: 'shop/reports', body: 1 })).json
  await ask('shop', 'setGroup', { name: '$queues/shop/idle' })
  const waitToTake = (user: string) => ask(user, 'takeMessages', { queue: `${user}/idle`, waitMs: 20_000 })
  const refusal = (limit: number) => ({
    status: 429,
    json: {
      subcode: 'BUSY',
      detail: expect.stringMatching(`${limit} is the limit; ${limit} are of this user.*--http-connections-max`),
    },
  })

  for (let i = 0; i < 32; i++) expect(await stream('shop')).toBe(200)
  expect(await ask('shop', 'getJob', { id, waitMs: 20_000 })).toMatchObject(refusal(32))
  // One of these is too many. The others wait until the broker stops.
  expect(await Promise.race(Array.from({ length: 25 }, () => waitToTake('shop')))).toMatchObject(refusal(56))

  expect(await stream('hr')).toBe(200)
  expect((await get(door, '/readyz')).status).toBe(200)
  const [{ receipt }] = (await ask('shop', 'takeMessages', { queue: 'shop/reports' })).json['items'] as [
    { receipt: string },
  ]
  const settled = await ask('shop', 'settleMessages', { items: [{ receipt, outcome: 'done' }] })
  expect(settled.json).toMatchObject({ items: [{ ok: true }] })
  await ask('hr', 'addJob', { queue: 'hr/idle', body: 2 })
  expect((await waitToTake('hr')).json).toMatchObject({ items: [{ value: 2 }] })
})
