import { connectPacketWith, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { EngineBench } from '../support/engine-bench.js'

test('the user with most connections is refused at the limit, and another one still connects', () => {
  const authorizer = {
    connect: ({ user }: { readonly user?: string | undefined }) => ({ user: user ?? null }),
    mayPublish: () => undefined,
    maySubscribe: () => undefined,
  }
  const bench = new EngineBench({ authorizer, connectionsMax: 32 })
  let id = 0
  const connects = (user: string) => {
    bench.engine.handleOpen(++id, { remote: 'test', user }, bench.nowMs)
    bench.packet(id, connectPacketWith({ agent: 'test' }))
    bench.commitAll()
    return bench.take(id)[0]
  }
  for (let i = 0; i < 32; i++) expect(connects('shop')?.type).toBe(PacketType.CONNACK)
  const message = expect.stringMatching(/32 is the limit.*--connections-max/)
  expect(connects('shop')).toMatchObject({ code: 'LIMIT_EXCEEDED', message })
  bench.lose(1)
  expect(connects('shop')?.type).toBe(PacketType.CONNACK)
  expect(connects('shop')).toMatchObject({ code: 'LIMIT_EXCEEDED' })
  expect(connects('hr')?.type).toBe(PacketType.CONNACK)
})
