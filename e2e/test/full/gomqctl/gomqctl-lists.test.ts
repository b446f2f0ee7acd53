import { type AddressInfo, createServer } from 'node:net'
import { connect } from '@gomq/client'
import { beforeAll, expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import type { GomqctlOptions } from '../../support/clients/gomqctl-series.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'

const broker = sharedBroker()

const ask = (args: readonly string[], options: GomqctlOptions = {}) =>
  gomqctl(broker, args, { ...options, env: { GOMQ_HTTP: broker.httpUrl } })

/** host:port where no broker listens. */
async function freeAddress(): Promise<string> {
  const server = createServer()
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as AddressInfo
  await new Promise((resolve) => server.close(resolve))
  return `127.0.0.1:${port}`
}

beforeAll(async () => {
  await using mq = await connect(broker.url)
  const topics = Array.from({ length: 2345 }, (_, i) => `t/${String(i).padStart(4, '0')}`)
  await Promise.all(topics.map((topic) => mq.publish(topic, 'x', { retain: true })))
  await ask(['-t', 't/#', '--client-id', 'reader', 'sub', '--name', 'jobs', '-W', '100ms'])
  await ask(['-t', 't/1', '-q', '1', 'pub', 'x'])
})

test('topics prints all pages of the list, each topic once', async () => {
  const { code, stdout } = await ask(['topics', '--json'])
  expect(code).toBe(0)
  const entries = stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as { topic: string; retainedOffset: number })
  const retained = entries.filter(({ retainedOffset }) => retainedOffset !== null).map(({ topic }) => topic)
  expect(retained).toHaveLength(2345)
  expect(retained).toEqual([...new Set(retained)].sort())
  expect((await ask(['topics'])).stdout).toContain('t/0007\t')
})

test('list --last prints the newest messages', async () => {
  const all = (await ask(['list'])).stdout.split(/(?<=\n)/)
  expect((await ask(['list', '--last', '3'])).stdout).toBe(all.slice(-3).join(''))
})

test('sessions and subscriptions show what the broker keeps for clients', async () => {
  expect(JSON.parse((await ask(['sessions', '--json'])).stdout)).toMatchObject({
    clientId: 'reader',
    connected: false,
    subscriptions: 1,
    expirySec: 4_294_967_294,
  })
  expect(JSON.parse((await ask(['subscriptions', '--json'])).stdout)).toMatchObject({
    clientId: 'reader',
    name: 'jobs',
    filters: ['t/#'],
    lag: expect.any(Number),
  })
  const { stdout } = await ask(['subscriptions'], { isTerminal: true })
  expect(stdout).toMatch(/^CLIENT +NAME +FILTERS +QOS +POSITION +LAG +UNACKED +ATTACHED\nreader +jobs +t\/# /)
})

test('a command exits with 69 if no broker answers, and with 65 at the native port, and says what to do', async () => {
  const nobody = await freeAddress()
  for (const name of ['topics', 'sessions', 'subscriptions'])
    expect(await ask([name, '--http', nobody])).toMatchObject({
      code: 69,
      stdout: '',
      stderr: `gomqctl: no broker answers HTTP at ${nobody}; start one there (npx gomq) or name another with --http host:port\n`,
    })
  expect(await ask(['topics', '--http', broker.tcp])).toMatchObject({
    code: 65,
    stdout: '',
    stderr: expect.stringContaining("is not a broker's HTTP"),
  })
})

test('policy sets, shows and removes how long messages are kept', async () => {
  expect(await ask(['policy', 'set', 'm/#', '--max-age', '7d', '--max-bytes', '1GiB'])).toMatchObject({
    code: 0,
    stdout: '',
    stderr: 'messages of m/# are removed once they are older than 7 days, or older than the newest 1GiB\n',
  })
  expect((await ask(['policy', 'get', 'm/#'])).stdout).toBe('m/#\t7d\t1GiB\t\tno\tno\t\t0\n')
  expect(JSON.parse((await ask(['policy', 'list', '--json'])).stdout)).toMatchObject({
    filter: 'm/#',
    maxAgeMs: 604_800_000,
  })
  expect((await ask(['policy', 'remove', 'm/#'])).code).toBe(0)
  expect(await ask(['policy', 'remove', 'm/#'])).toMatchObject({ code: 65, stderr: expect.stringContaining('m/#') })
})

test('a group can be made, used by sub, moved back and removed', async () => {
  await ask(['-t', 'jobs/a', '-q', '1', 'pub', '--each', '1', '2', '3'])
  expect(await ask(['groups', 'set', 'g', 'jobs/#', '--from', 'earliest'])).toMatchObject({
    code: 0,
    stdout: '',
    stderr: expect.stringContaining('g shares the messages of jobs/#'),
  })
  const sub = (...more: string[]) => ask(['sub', '--group', 'g', '-F', 'raw', ...more])
  expect(await sub('-n', '2')).toMatchObject({ code: 0, stdout: '12' })
  expect(JSON.parse((await ask(['groups', '--json'])).stdout)).toMatchObject({ name: 'g', members: 0, dead: 0 })
  expect(await sub('-n', '2', '-W', '3s'), 'what was not printed is there for the next one').toMatchObject({
    code: 75,
    stdout: '3',
  })
  expect((await ask(['groups', 'seek', 'g', 'earliest', '--dry-run'])).stderr).toMatch(
    '3 messages of the group g would be queued',
  )
  expect((await ask(['groups', 'show', 'g'], { isTerminal: true })).stdout).toMatch(/^GROUP +g\ntopics +jobs\/#\n/)
  expect((await ask(['groups', 'delete', 'g'])).code).toBe(0)
  expect(await ask(['groups', 'show', 'g'])).toMatchObject({ code: 65, stderr: expect.stringContaining('"g"') })
  expect((await ask(['groups', 'pause', 'g'])).code).toBe(65)
  expect(await sub()).toMatchObject({ code: 65, stderr: expect.stringContaining('give topic filters to make it') })
})
