import { connect } from '@gomq/client'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { gomqctl, gomqctlProcess } from '../../support/clients/gomqctl.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

let broker: BrokerProcess

beforeAll(async () => {
  broker = await BrokerProcess.start({ args: ['--environment', 'production'] })
})
afterAll(() => broker[Symbol.asyncDispose]())

async function said(line: string): Promise<string> {
  const { code, stderr } = await gomqctl(broker, line.split(' '))
  expect(code, stderr).toBe(0)
  return stderr
}

function typed(line: string, input = '\n', at = broker, login = {}) {
  const env = { ...login, NODE_OPTIONS: '--import=data:text/javascript,process.stdin.isTTY=true' }
  return gomqctlProcess(at, line.split(' '), { isTerminal: true, input, env })
}

test('queues set warns of a worker that will undo it, until it pins', async () => {
  await using mq = await connect(broker.url)
  await mq.queue('imports', { inWorkMax: 20, keep: { done: { count: 5 } } }).work(() => {}).ready
  expect(await said('queues set imports --in-work-max 3')).toMatch(/^in-work-max: 20 -> 3\n.*to 20, and will undo/s)
  expect(await said('queues set imports --in-work-max 2')).toContain('will undo')
  expect(await said('queues set imports --keep dead=5')).not.toContain('gomqctl:')
  expect(await said('queues set imports --in-work-max 2 --tenants on --pin')).not.toContain('gomqctl:')
  expect(await said('queues set imports --in-work-max 9')).toContain('stays 2, because it is pinned')
  const show = async (isTerminal: boolean) =>
    (await gomqctl(broker, ['queues', 'show', 'imports'], { isTerminal })).stdout
  expect(await show(true)).toMatch(/pinned in-work-max +instead of 20, by /)
  expect(await show(false)).not.toMatch(/^pinned/m)
  expect(await said('queues unpin imports in-work-max')).toBe(
    'in-work-max: 2 -> 20\nunpinned: in-work-max; still pinned: tenants\n',
  )
  expect(await said('queues unpin imports')).toBe('tenants: on -> none\nunpinned: tenants\n')
})

test('queues set says what it creates and drops', async () => {
  expect(await said('queues set calls --tenants rate=10/1d')).toContain('created the new queue calls\n')
  expect(await said('queues set call --in-work-max 2')).toContain('created the new queue call; did you mean calls?')
  expect(await said('queues set calls --tenants in-work-max=2 --quiet')).toContain('rate=10/1d is dropped')
  await said('queues set costs --tenants rate=900/1d@5 --rate 900/1d+900@5')
  expect(await said('queues set costs --rate 2000/1d')).toContain('rate: 900/1d+900@5 -> 2000/1d+2000@5\n')
  expect(await said('queues set costs --rate 2000/1d@0')).toContain('rate: 2000/1d+2000@5 -> 2000/1d\n')
  expect(await said('queues set-tenant costs acme --rate 2000/1d')).toContain('@5')
})

test('queues tenants says how much of a budget is used', async () => {
  await said('queues set budgets --tenants rate=9000/1d@5')
  expect(await said('queues reset-used budgets acme')).toMatch(/tenant acme of .*budgets had used 0 of its rate/)
  const { stdout } = await gomqctl(broker, ['queues', 'tenants', 'budgets', 'acme'])
  expect(stdout).toContain('9000/1d@5 (0 of 9,000 used)')
})

test.each([
  'queues purge q',
  'queues delete q',
  'jobs remove --queue q --state queued',
  'jobs cancel --all-queues --state queued',
  'groups purge g',
  'groups delete g',
  'groups seek g new',
  'groups cancel g',
  'groups discard g',
  'topics delete t',
  'topics erase t --key k',
  'policy set t --max-count 1',
])('%s names the environment, and stops without a yes', async (line) => {
  for (const made of ['queues set q', 'groups set g t', '-t t -q 1 pub 1']) await said(made)
  const stderr = expect.stringMatching(/ would .*\nThis broker is in production/)
  expect(await typed(line)).toMatchObject({ code: 130, stderr })
})

test('topics clear-retained lists, asks, and clears only the values of its filter', async () => {
  for (const topic of ['lamps/1', 'lamps/2', 'doors/1']) await said(`-t ${topic} -q 1 pub --retain 1 lit`)
  await said('-t lamps/3 -q 1 pub on')
  const retained = async () => JSON.parse((await typed('topics clear-retained +/+ --dry-run --json')).stdout).topics
  expect(await typed('topics clear-retained lamps/# --dry-run')).toMatchObject({
    stdout: 'lamps/1\nlamps/2\n',
    stderr: 'nothing is changed; 2 retained values of lamps/# would be cleared\n',
  })
  expect(await typed('topics clear-retained lamps/#')).toMatchObject({
    code: 130,
    stderr: expect.stringContaining('This broker is in production. Clear 2 retained values of lamps/#?'),
  })
  expect(await retained()).toEqual(['lamps/1', 'lamps/2', 'doors/1'])
  expect((await typed('topics clear-retained lamps/#', 'y\n')).stderr).toContain(
    '2 retained values of lamps/# are cleared',
  )
  expect(await retained()).toEqual(['doors/1'])
  expect((await typed('topics clear-retained lamps/#')).code).toBe(0)
})

test('a yes goes on, and --yes, a dry run, a script and a broker without an environment need none', async () => {
  await said('jobs add --queue old x')
  expect((await typed('queues purge old')).code).toBe(130)
  expect((await typed('queues purge old', 'y\n')).stderr).toMatch('[y/N] 1 queued job of the queue old is cancelled')
  for (const option of ['--yes', '--dry-run']) expect((await typed(`queues purge old ${option}`)).code).toBe(0)
  await said('queues purge old')
  await using plain = await BrokerProcess.start()
  expect((await typed('policy set t --max-count 1', '\n', plain)).code).toBe(0)
})

test('a change of a user asks at any broker if it lifts a deny rule, and not otherwise', async () => {
  await using plain = await BrokerProcess.start()
  const env = { GOMQ_USERNAME: 'root', GOMQ_PASSWORD: 'correct horse' }
  await gomqctl(plain, ['users', 'add', 'root', '--admin'], { input: 'correct horse\n' })
  await gomqctl(plain, ['users', 'add', 'ann', '--generate', '--deny', 'pay/#'], { env })
  expect((await typed('users set ann --subscribe #', '\n', plain, env)).code).toBe(0)
  expect(await typed('users set ann --deny hr', '\n', plain, env)).toMatchObject({
    code: 130,
    stderr: expect.stringContaining('1 user (ann) would gain access: no longer denied pay/#'),
  })
})
