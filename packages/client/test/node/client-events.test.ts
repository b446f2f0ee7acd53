import { expect, onTestFinished, test, vi } from 'vitest'
import { ClientListeners } from '../../src/node/client-events.js'

test('a loss of a group is a warning of the process only if nobody listens', () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  const listeners = new ClientListeners()
  const loss = { subscription: {} as never, from: 3, to: 8 }
  listeners.emitMissed(loss, null)
  listeners.emitMissed({ ...loss, group: 'g' }, 'g')
  const heard: unknown[] = []
  listeners.add('missed', ({ group }) => heard.push(group))
  listeners.emitMissed({ ...loss, group: 'h' }, 'h')
  expect(heard).toEqual(['h'])
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/the group "g" .* 3 and 7/), 'GomqWarning']])
})
