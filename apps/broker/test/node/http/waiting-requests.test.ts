import { EventEmitter } from 'node:events'
import { expect, test } from 'vitest'
import { WaitingRequests } from '../../../src/node/http/waiting-requests.js'

test('waits leave room for other users, for workers and for probes, and give it back once', () => {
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
