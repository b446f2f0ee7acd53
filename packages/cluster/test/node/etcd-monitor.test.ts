import { expect, onTestFinished, test, vi } from 'vitest'
import { EtcdMonitor } from '../../src/node/etcd-monitor.js'

const ALL = ['http://a', 'http://b', 'http://c']

/** Monitors the members a, b and c. The last letter of an address is the member that answers there. */
function monitorOf(endpoints: string[], silent: string[]) {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const members = [...'abc'].map((id) => ({ id, name: id, urls: [`http://${id}`] }))
  const open = new Set<string>()
  const monitor = new EtcdMonitor(endpoints, (url) => {
    open.add(url)
    return {
      async report() {
        if (silent.includes(url)) throw new Error('no answer')
        return { id: url.at(-1)!, members, alarms: [] }
      },
      close: () => open.delete(url),
    }
  })
  const downAfter = async (seconds: number) => {
    await vi.advanceTimersByTimeAsync(1000 * seconds)
    return monitor.health?.down
  }
  return { monitor, open, downAfter }
}

test('a member that is silent at the first look is down at once', async () => {
  expect(await monitorOf(ALL, ['http://a']).downAfter(1)).toEqual(['a'])
})

test('a member is down from its third missed look until it answers', async () => {
  const silent = [] as string[]
  const { downAfter } = monitorOf(ALL, silent)
  await downAfter(1)
  silent.push('http://a')
  expect(await downAfter(6)).toEqual([])
  expect(await downAfter(1)).toEqual(['a'])
  silent.pop()
  expect(await downAfter(1)).toEqual([])
  silent.push(...ALL)
  expect(await downAfter(5)).toBeUndefined()
})

test('with an endpoint for each member, the advertised addresses do not matter', async () => {
  const { downAfter } = monitorOf(['http://to-a', 'http://to-b', 'http://to-c'], [...ALL, 'http://to-c'])
  expect(await downAfter(3)).toEqual(['c'])
})

test.each([
  [['http://c'], ['c']],
  [['http://b', 'http://c'], []],
  [ALL, []],
])('behind one address, with %j out of reach, %j are down', async (silent, down) => {
  expect(await monitorOf(['http://proxy-a'], silent).downAfter(3)).toEqual(down)
})

test('a broker with TLS asks no address without it, and a closed monitor asks none', async () => {
  const { monitor, open, downAfter } = monitorOf(['https://a'], [])
  await downAfter(1)
  expect([...open]).toEqual(['https://a'])
  monitor.close()
  // A further look would find no member.
  expect([await downAfter(60), open.size]).toEqual([[], 0])
})
