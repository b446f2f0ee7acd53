import { expect, onTestFinished, test, vi } from 'vitest'
import { MethodLimits } from '../../src/workers/method-limits.js'

test('a method beyond its timeoutMs fails when it has ended', async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const [cancel, failed] = [vi.fn(), vi.fn()]
  const limits = new MethodLimits({ group: 'g', timeoutMs: 1_000 }, () => new Promise((end) => setTimeout(end, 3_000)))
  limits.call({ signal: { aborted: false }, [Symbol.for('gomq.member.cancel')]: cancel } as never).catch(failed)
  await vi.advanceTimersByTimeAsync(2_999)
  expect(failed).not.toHaveBeenCalled()
  await vi.advanceTimersByTimeAsync(1)
  expect(cancel.mock.calls).toEqual([[failed.mock.calls[0]![0], true]])
})
