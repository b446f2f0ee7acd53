import { rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { startBroker } from '../../../../apps/broker/test/harness/broker-process.js'
import { call } from '../../../../apps/broker/test/harness/http-client.js'
import { MqttTestClient } from '../../../../apps/broker/test/harness/mqtt-client.js'
import { explain } from '../../../../apps/gomqctl/src/output/exit.js'
import { ownVersion } from '../../../../apps/gomqctl/src/own-version.js'
import { buildProgram, parse } from '../../../../apps/gomqctl/src/program/program.js'
import { commandPermissions } from '../../../../apps/gomqctl/src/program/reference.js'

/** Exit codes of a command without the right for it, and of one whose object is hidden from the user. */
const [REFUSED, UNKNOWN] = [77, 65]

interface Sample {
  readonly line: string
  /** Commands that root runs first, to create what the command is about. */
  readonly before?: readonly string[]
  /** What the command shows to users without the permission. If missing, they are refused. */
  readonly shown?: string
}

const published = ['-t a -q 1 pub m']
const group = ['groups set g a']
const job = ['jobs add j j 1 --unique n', '-t j sub --group j -n 1']
const queue = ['queues set q --max-attempts 1']
const role = ['roles set r --publish a']
const schedule = ['schedules set s a m --every 1h']
const user = ['users add new --generate']

/** Two clients of root with durable subscriptions. */
const SUBSCRIPTIONS = ['c', 'd'].map((id) => `--client-id ${id} -t a -q 1 --no-clean-session sub --name s -W 1ms`)

/** A file as `log export` writes it, with one message. */
const EXPORTED = join(tmpdir(), `gomq-exported-${process.pid}.jsonl`)

/** A password file of Mosquitto. */
const PASSWORDS = join(tmpdir(), `gomq-passwords-${process.pid}`)

/** The weak user sees the refusals of its earlier commands, and no client of root. */
const OWN_ROWS = expect.stringMatching(/^(.*\tweak\n)+$/)

/** A command line for each command that needs a permission. Everything that it names belongs to root. */
const SAMPLES: { readonly [command: string]: Sample } = {
  pub: { line: '-t a -q 1 pub m' },
  sub: { line: '-t a sub --from earliest -n 1', before: published },
  work: { line: '-t a work --group w --from earliest -n 1 -- node -e 0', before: published },
  'delayed list': { line: 'delayed list a' },
  'delayed cancel': { line: 'delayed cancel a 0' },
  'delayed deliver': { line: 'delayed deliver a 0' },
  queues: { line: 'queues', before: queue, shown: '' },
  'queues why': { line: 'queues why q' },
  'queues show': { line: 'queues show q' },
  'queues set': { line: 'queues set q --max-attempts 2' },
  'queues unpin': { line: 'queues unpin q' },
  'queues pause': { line: 'queues pause q' },
  'queues resume': { line: 'queues resume q' },
  'queues tenants': { line: 'queues tenants fair', before: ['queues set fair --tenants on'] },
  'queues set-tenant': { line: 'queues set-tenant fair a --pause', before: ['queues set fair --tenants on'] },
  'queues reset-used': { line: 'queues reset-used fair a', before: ['queues set fair --tenants on'] },
  'queues purge': { line: 'queues purge q' },
  'queues delete': { line: 'queues delete q' },
  'jobs add': { line: 'jobs add other j 1' },
  'jobs list': { line: 'jobs list --queue q', before: queue },
  'jobs counts': { line: 'jobs counts --queue q' },
  'jobs show': { line: 'jobs show n --group j', before: job },
  'jobs wait': { line: 'jobs wait n --group j', before: job },
  'jobs output': { line: 'jobs output n --group j', before: job },
  'jobs update': { line: 'jobs update late new --queue q', before: ['jobs add --queue q 1 --unique late --delay 1h'] },
  'jobs complete': {
    line: 'jobs complete asked yes --queue q',
    before: ['jobs add --queue q 1 --unique asked --delay 1h'],
  },
  'jobs cancel': { line: 'jobs cancel n --group j', before: job },
  'jobs retry': {
    line: 'jobs retry dead --queue q',
    before: ['jobs add --queue q 1 --unique dead', 'work --queue q -n 1 -- node -e process.exit(1)'],
  },
  'jobs run': { line: 'jobs run late --queue q' },
  'jobs remove': { line: 'jobs remove late --queue q' },
  list: { line: '-t a list', before: published },
  search: { line: 'search', before: published, shown: '' },
  why: { line: 'why a 0' },
  topics: { line: 'topics', before: published, shown: '' },
  'topics tree': { line: 'topics tree', before: published, shown: '' },
  'topics why': { line: 'topics why a', shown: expect.stringMatching(/^No subscription or group that you may see/) },
  'topics delete': { line: 'topics delete a', before: published },
  'topics clear-retained': { line: 'topics clear-retained a', before: ['-t a -q 1 pub --retain m'] },
  'topics erase': { line: 'topics erase a --key k' },
  'topics erasures': { line: 'topics erasures' },
  disk: { line: 'disk', before: published, shown: '' },
  archive: { line: 'archive' },
  clients: { line: 'clients', shown: OWN_ROWS },
  'clients history': { line: 'clients history', shown: OWN_ROWS },
  'clients topics': { line: 'clients topics c', shown: '' },
  'clients subscriptions': { line: 'clients subscriptions c', shown: '' },
  'clients disconnect': { line: 'clients disconnect lamp' },
  sessions: { line: 'sessions', shown: '' },
  'sessions delete': { line: 'sessions delete c' },
  subscriptions: { line: 'subscriptions', shown: '' },
  'subscriptions delete': { line: 'subscriptions delete d s' },
  groups: { line: 'groups', before: group, shown: '' },
  'groups show': { line: 'groups show g', before: group },
  'groups set': { line: 'groups set g a --ack-timeout 1m', before: group },
  'groups pause': { line: 'groups pause g', before: group },
  'groups resume': { line: 'groups resume g', before: group },
  'groups seek': { line: 'groups seek g earliest', before: group },
  'groups purge': { line: 'groups purge g', before: group },
  'groups tenants': { line: 'groups tenants t', before: ['groups set t a --tenants key'] },
  'groups set-tenant': { line: 'groups set-tenant t a --pause', before: ['groups set t a --tenants key'] },
  'groups reset-used': { line: 'groups reset-used t a', before: ['groups set t a --tenants key'] },
  'groups dead': { line: 'groups dead g', before: group },
  'groups retry': { line: 'groups retry g', before: group },
  'groups cancel': { line: 'groups cancel g', before: group },
  'groups redrive': { line: 'groups redrive g', before: group },
  'groups discard': { line: 'groups discard g', before: group },
  'groups delete': { line: 'groups delete g', before: group },
  schedules: { line: 'schedules', before: schedule, shown: '' },
  'schedules show': { line: 'schedules show s', before: schedule },
  'schedules set': { line: 'schedules set s a m --every 1h' },
  'schedules unpin': { line: 'schedules unpin s', before: ['schedules set s a m --every 1h --pin'] },
  'schedules pause': { line: 'schedules pause s', before: schedule },
  'schedules resume': { line: 'schedules resume s', before: schedule },
  'schedules run': { line: 'schedules run s', before: schedule },
  'schedules delete': { line: 'schedules delete s', before: schedule },
  'policy list': { line: 'policy list', before: ['policy set a --max-count 9'], shown: '' },
  'policy get': { line: 'policy get a', before: ['policy set a --max-count 9'] },
  'policy set': { line: 'policy set a --max-count 8' },
  'policy remove': { line: 'policy remove a', before: ['policy set a --max-count 9'] },
  'users list': { line: 'users list', shown: 'weak\tgenerated\t\tother\tother\tother\n' },
  'users anonymous': { line: 'users anonymous' },
  'users add': { line: 'users add another --generate' },
  'users set': { line: 'users set weak --publish other --subscribe other --administer other' },
  'users passwd': { line: 'users passwd new --generate', before: user },
  'users remove': { line: 'users remove new' },
  'users import': { line: `users import ${PASSWORDS}` },
  'roles list': { line: 'roles list', before: role, shown: '' },
  'roles set': { line: 'roles set r --publish b' },
  'roles remove': { line: 'roles remove r' },
  'tokens list': { line: 'tokens list', before: ['tokens add t'], shown: '' },
  'tokens add': { line: 'tokens add t2 --user root' },
  'tokens revoke': { line: 'tokens revoke t --user root' },
  cluster: { line: 'cluster' },
  'cluster set': { line: 'cluster set --replicas 1' },
  'cluster scrub': { line: 'cluster scrub' },
  'bench pub': { line: '-t a bench pub -n 1' },
  'bench sub': { line: '-t a bench sub --from earliest -n 1', before: published },
  'bench e2e': { line: '-t a bench e2e -n 1' },
  'bench latency': { line: '-t a bench latency -n 1' },
  version: { line: 'version', shown: `gomqctl ${ownVersion()}\ngomq ${ownVersion()}\n` },
  'log import': { line: `log import ${EXPORTED}` },
}

let printed: string

beforeEach(() => {
  printed = ''
  vi.stubEnv('XDG_CONFIG_HOME', '/nonexistent')
  for (const name of Object.keys(process.env)) if (name.startsWith('GOMQ_')) vi.stubEnv(name, undefined)
  vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  vi.spyOn(process.stdout, 'write').mockImplementation((chunk, ...others: unknown[]) => {
    printed += Buffer.from(chunk as Uint8Array).toString()
    for (const each of others) if (typeof each === 'function') each()
    return true
  })
})

afterEach(() => {
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
})

interface Result {
  readonly code: number
  /** What the command printed, or the reason for its failure. */
  readonly text: string
}

/** Runs gomqctl in this process. */
async function gomqctl(
  { http, tcp }: Awaited<ReturnType<typeof startBroker>>,
  line: string,
  user: { readonly name?: string; readonly password?: string },
): Promise<Result> {
  vi.stubEnv('GOMQ_HTTP', `127.0.0.1:${http!.port}`)
  vi.stubEnv('GOMQ_CONNECT', `127.0.0.1:${tcp!.port}`)
  vi.stubEnv('GOMQ_USERNAME', user.name)
  vi.stubEnv('GOMQ_PASSWORD', user.password)
  printed = ''
  let problem = ''
  let code = 0
  try {
    await parse(buildProgram(), line.split(' '))
  } catch (error) {
    code = explain(error, { write: (text) => (problem += text) })
  }
  return { code, text: code === 0 ? printed : problem }
}

test('every command is refused and changes nothing without its permission, and succeeds with it', async () => {
  writeFileSync(EXPORTED, '{"topic":"a","timestamp":1,"qos":1,"value":"m"}\n')
  writeFileSync(PASSWORDS, `moved:$7$101$c2FsdA==$${'A'.repeat(86)}==\n`)
  onTestFinished(() => {
    for (const file of [EXPORTED, PASSWORDS]) rmSync(file)
  })
  const broker = await startBroker(['--mqtt', '127.0.0.1:0'])
  const add = async (fields: object, as = { name: '', password: '' }) => {
    const headers = as.name === '' ? {} : { authorization: `Basic ${btoa(`${as.name}:${as.password}`)}` }
    const { json } = await call(broker, 'POST', '/v1/users', JSON.stringify(fields), headers)
    return json as { name: string; password: string }
  }
  const root = await add({ name: 'root', publish: ['#'], subscribe: ['#'], administer: ['#'] })
  const weak = await add({ name: 'weak', publish: ['other'], subscribe: ['other'], administer: ['other'] }, root)
  await MqttTestClient.connect(broker, { clientId: 'lamp', keepalive: 0, username: root.name, password: root.password })
  const connections = broker.broker.stats['connections']
  for (const line of SUBSCRIPTIONS) expect((await gomqctl(broker, line, root)).code, line).toBe(0)
  // The log also records that these clients have left. That must happen before the next message.
  await expect.poll(() => broker.broker.stats['connections']).toBe(connections)
  expect((await gomqctl(broker, '-t a -q 1 pub m', root)).code).toBe(0)

  // The broker also stores the idempotency key of a request that it refuses.
  const { mock: keys } = await broker.broker.command(({ answers }) => vi.spyOn(answers, 'put'))
  const changes = () => broker.broker.highWatermark - keys.calls.length
  const needy = Object.keys(commandPermissions())
  expect(Object.keys(SAMPLES), 'each command has a sample here').toEqual(needy)
  for (const [name, { line, before = [], shown }] of Object.entries(SAMPLES)) {
    for (const each of before) expect((await gomqctl(broker, each, root)).code, `${each}, before ${name}`).toBe(0)
    const end = changes()
    expect(await gomqctl(broker, line, {}), `${name} of a stranger`).toMatchObject({ code: REFUSED })
    const without = await gomqctl(broker, line, weak)
    if (shown === undefined) expect([REFUSED, UNKNOWN], `${name}: ${without.text}`).toContain(without.code)
    else expect(without, name).toEqual({ code: 0, text: shown })
    expect(changes(), `${name} changes nothing`).toBe(end)
    expect(await gomqctl(broker, line, root), name).toMatchObject({ code: 0 })
  }
})

test('bench sub needs only the permission to subscribe, and says so', async () => {
  const broker = await startBroker()
  await call(broker, 'POST', '/pub', JSON.stringify({ topic: 'a', body: 'm' }))
  const reader = { name: 'reader', password: 'correct horse' }
  await call(broker, 'POST', '/v1/users', JSON.stringify({ ...reader, subscribe: ['a'], administer: ['#'] }))
  expect(await gomqctl(broker, SAMPLES['bench pub']!.line, reader)).toMatchObject({ code: REFUSED })
  expect(await gomqctl(broker, SAMPLES['bench sub']!.line, reader)).toMatchObject({ code: 0 })
  expect(commandPermissions()['bench sub']).toBe(commandPermissions()['sub'])
})
