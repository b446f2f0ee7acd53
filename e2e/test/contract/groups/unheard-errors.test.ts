import { expect, onTestFinished, test, vi } from 'vitest'
import { queueWorld } from '../../support/clients/queue-world.js'

test.each([false, true])(
  'a worker prints each error once, and not too many; it has a listener: %s',
  async (listens) => {
    const { mq } = await queueWorld()
    const printed = vi.spyOn(console, 'error').mockImplementation(() => {})
    onTestFinished(() => printed.mockRestore())
    const queue = mq.queue<number>('q', { maxAttempts: 1 })
    const worker = queue.work(({ value }) => {
      throw new TypeError(`no\u001b${value}`, { cause: new Error('down') })
    })
    if (listens) worker.on('dead', () => {})
    await queue.addAll(Array.from({ length: 30 }, (_, i) => ({ value: i >> 1 })))
    await queue.whenEmpty()
    const expected = (_: unknown, i: number) => [
      expect.stringMatching(`queue 'q'.*\nTypeError: no ${i}; caused by Error: down\n +at .*unheard`),
    ]
    expect(printed.mock.calls).toEqual(Array.from({ length: listens ? 0 : 10 }, expected))
  },
)
