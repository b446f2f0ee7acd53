import process from 'node:process'
import { expect, onTestFinished, test } from 'vitest'
import { allowUnhandled } from '../../../src/node/steps/stopped-branches.js'

test('a listener that acts only if it is alone still acts on other rejections', () => {
  const before = process.listeners('unhandledRejection')
  onTestFinished(() => {
    for (const each of before) process.on('unhandledRejection', each)
  })
  process.removeAllListeners('unhandledRejection')
  const [stop, bug, seen] = [new Error('stop'), new Error('bug'), [] as unknown[]]
  const runner = (reason: unknown) => process.listenerCount('unhandledRejection') === 1 && seen.push(reason)
  process.on('unhandledRejection', runner)
  allowUnhandled(stop)
  allowUnhandled(stop)
  for (const reason of [stop, bug]) process.emit('unhandledRejection', reason, Promise.resolve())
  process.off('unhandledRejection', runner)
  expect(seen).toEqual([bug])
})
