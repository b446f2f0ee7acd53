import { expect, onTestFinished, test, vi } from 'vitest'

test('an event stream reports its messages, its gaps and the place where it can continue', async () => {
  const events = ['missed', 'message', 'end'].map(
    (event, id) => `id: ${id}\nevent: ${event}\ndata: {"value":"${event}"}\n\n`,
  )
  // A heartbeat, and a cursor without an event.
  events.push(':\n\n', 'id: 3\n\n')
  onTestFinished(() => void vi.unstubAllGlobals())
  const fetch = vi.fn(async () => new Response(events.join('')))
  vi.stubGlobal('sessionStorage', { getItem: () => null })
  vi.stubGlobal('fetch', fetch)
  const { follow } = await import('../../src/topics/message-stream.js')
  const follower = { onOpen: vi.fn(), onMessage: vi.fn(), onMissed: vi.fn(), onCursor: vi.fn() }
  await expect(follow('orders/#', '7', follower, new AbortController().signal)).rejects.toThrow('cannot be reached')
  expect(fetch).toHaveBeenCalledWith(
    expect.stringMatching(/^\.\/v1\/subscribe/),
    expect.objectContaining({ headers: expect.objectContaining({ 'last-event-id': '7' }) }),
  )
  expect(follower.onMessage.mock.calls).toEqual([[{ value: 'message' }]])
  expect(follower.onMissed).toHaveBeenCalledOnce()
  expect(follower.onCursor.mock.calls.flat()).toEqual(['0', '1', '2', '3'])
})
