import type { GomqClient, GroupMessage } from '@gomq/client'
import { Server } from '@nestjs/microservices'
import { range, tap } from 'rxjs'
import { expect, test } from 'vitest'
import { Answers } from '../../../src/transporter/answers.js'

test('parts do not wait for each other, and a stream that is too far ahead ends with an error', async () => {
  let store!: () => void
  const stored = new Promise<void>((resolve) => (store = resolve))
  const values: unknown[] = []
  const client = {
    publish: (_: string, value: unknown) => (values.push(value) === 1 ? Promise.resolve() : stored),
    subscribe: async () => [],
  } as unknown as GomqClient
  const server = Reflect.construct(Server, []) as Server
  const request = { headers: { 'nest-stream': 'a', 'reply-to': 'reply/a' } } as unknown as GroupMessage
  let made = 0
  const source = range(0, 1_000_000).pipe(tap(() => made++))
  const { failure } = new Answers(client, server.send.bind(server), 60_000).answer(request, source)
  await expect.poll(() => values.length).toBe(257)
  expect(made).toBe(100_001)
  store()
  await failure
  expect(values.pop()).toMatchObject({ message: expect.stringContaining('100000 are waiting') })
  expect(values.length).toBe(100_000)
  expect(values.every((value, i) => value === i)).toBe(true)
})
