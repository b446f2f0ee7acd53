import { expect, test } from 'vitest'
import type { Peer } from '../../src/clients/peer.js'
import { StepLoop } from '../../src/clients/step-loop.js'

function recorder(): { events: string[]; loop: StepLoop; peer: Pick<Peer, 'flush'>; gate: { isOpen: boolean } } {
  const events: string[] = []
  const gate = { isOpen: true }
  const loop = new StepLoop({
    afterStep: () => events.push('after'),
    onError: (error) => events.push(String(error)),
    mayFlush: () => gate.isOpen,
    onHalted: () => events.push('held'),
  })
  const peer = { flush: () => void events.push('flush') }
  return { events, loop, peer, gate }
}

test('an input that arrives during a step is handled after it, and all output is flushed once at the end', () => {
  const { events, loop, peer } = recorder()
  loop.step(() => {
    loop.step(() => {
      events.push('second')
      loop.markDirty(peer)
    })
    loop.markDirty(peer)
    events.push('first')
  })
  expect(events).toEqual(['first', 'second', 'flush', 'after'])
})

test('no input is handled after one that throws an error', () => {
  const { events, loop } = recorder()
  loop.step(() => {
    throw new Error('bug')
  })
  loop.step(() => events.push('never'))
  expect(events).toEqual(['Error: bug'])
})

test('while a step may not send its output, the output stays and inputs wait', () => {
  const { events, loop, peer, gate } = recorder()
  gate.isOpen = false
  loop.step(() => loop.markDirty(peer))
  loop.step(() => events.push('input'))
  expect(events).toEqual(['held', 'after'])
  gate.isOpen = true
  loop.resume()
  expect(events).toEqual(['held', 'after', 'input', 'flush', 'after'])
  expect(loop.isHalted).toBe(false)
})

test('a held loop handles nothing, and a stop drops its waiting inputs', () => {
  const { events, loop } = recorder()
  loop.halt()
  loop.halt()
  loop.step(() => events.push('input'))
  loop.stop()
  loop.resume()
  expect(events).toEqual(['held'])
})

test.for([true, false])('output leaves early only if it may leave at all: %s', (isOpen) => {
  const { events, loop, peer, gate } = recorder()
  gate.isOpen = isOpen
  loop.step(() => {
    for (const each of [{ flush: () => void events.push('other') }, peer]) loop.markDirty(each)
    loop.flushEarly((each) => each === peer)
    events.push('rest')
  })
  expect(events).toEqual(isOpen ? ['flush', 'rest', 'other', 'after'] : ['rest', 'held', 'after'])
})

test('no output leaves early from a loop that was halted during the step', () => {
  const { events, loop, peer } = recorder()
  loop.step(() => {
    loop.markDirty(peer)
    loop.halt()
    loop.flushEarly(() => true)
  })
  expect(events).toEqual(['held', 'after'])
})
