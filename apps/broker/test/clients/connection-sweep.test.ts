import { encodeFrame, GomqError } from '@gomq/protocol'
import { crc32, inflate } from '@gomq/protocol/node'
import { nativeConnectPacket, SeededRandom } from '@gomq/protocol/testing'
import { expect, test, vi } from 'vitest'
import { mqttProtocol } from '../../src/protocols/mqtt/mqtt-protocol.js'
import { ManualScheduler } from '../harness/manual-scheduler.js'
import { openBroker } from '../harness/memory-broker.js'

const CONNECTS = {
  native: encodeFrame(nativeConnectPacket()),
  mqtt: Buffer.from('100d00044d51545404020005000161', 'hex'),
}

test.each([
  ['native', 'right'],
  ['native', 'wrong'],
  ['mqtt', 'right'],
  ['mqtt', 'wrong'],
] as const)(
  'a %s client waits for the slow check of a %s password, and a silent one is closed',
  async (protocol, password) => {
    const scheduler = new ManualScheduler()
    let endCheck = () => {}
    const identify = () =>
      new Promise<string>((resolve, reject) => {
        endCheck = () => (password === 'right' ? resolve('ann') : reject(new GomqError('AUTH_FAILED', 'wrong')))
      })
    const mqtt = mqttProtocol({ crc32, inflate, random: new SeededRandom(3), nowMs: Date.now })
    const broker = await openBroker({ scheduler, authentication: { identify, secretOf: async () => '' } })
    const open = () => {
      const wire = {
        remote: 'memory',
        pendingBytes: 0,
        write: vi.fn(),
        end: vi.fn(),
        destroy() {},
        pause() {},
        resume() {},
      }
      return { ...wire, handler: broker.accept(wire, protocol === 'mqtt' ? mqtt : undefined) }
    }
    const [client, silent] = [open(), open()]
    client.handler.handleBytes(CONNECTS[protocol])
    scheduler.advance(30_000)
    expect(silent.end).toHaveBeenCalled()
    expect(client.end).not.toHaveBeenCalled()
    expect(client.write).not.toHaveBeenCalled()
    endCheck()
    await expect.poll(() => client.write).toHaveBeenCalled()
    scheduler.advance(2_000)
    expect(client.end.mock.calls.length > 0).toBe(password === 'wrong')
  },
)
