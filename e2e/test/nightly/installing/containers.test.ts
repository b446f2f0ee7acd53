import { spawn } from 'node:child_process'
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { type ConnectOptions, connect, type GomqClient } from '@gomq/client'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { CertificateAuthority } from '../../support/clients/certificates.js'
import { blocksOf, commandsOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { finish } from '../../support/installing/packed-project.js'

const root = fileURLToPath(new URL('../../../..', import.meta.url))
/** Time from the sources to the first message, including the build of the image: how long a new user waits at most. */
const FIRST_MESSAGE_MS_MAX = 180_000
const PROJECT = 'gomq-e2e'
const BROKERS = ['gomq1', 'gomq2', 'gomq3']
const HOST_URLS = [9000, 9001, 9002].map((port) => `gomq://127.0.0.1:${port}`)

/** Runs a program. Throws what it printed if it fails. */
async function run(file: string, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await finish(file, args, root)
  if (code !== 0) throw new Error(`${file} ${args.join(' ')} ended with ${code}:\n${stdout}${stderr}`)
  return stdout
}
const docker = (...args: string[]) => run('docker', ...args)
/** Runs `docker compose`, or the separate program of older container engines. */
const compose = async (...args: string[]) => {
  const all = ['--project-name', PROJECT, ...args]
  const { code } = await finish('docker', ['compose', 'version'], root)
  return code === 0 ? docker('compose', ...all) : run('docker-compose', ...all)
}
/** Connects a client as soon as a broker serves it. */
async function connected(servers: string[], login: ConnectOptions = {}): Promise<GomqClient> {
  for (let i = 0; ; i++) {
    try {
      return await connect(servers, { clientId: 'host', ...login })
    } catch (error) {
      if (i === 60) throw error
      await sleep(1_000)
    }
  }
}
const containerOf = async (service: string) => (await compose('ps', '--quiet', service)).trim()

// The tests need a container engine, the ports of docker-compose.yml, and several minutes.
beforeEach((context) => {
  if (process.env['GOMQ_CONTAINERS'] === undefined) context.skip('needs a container engine: GOMQ_CONTAINERS=1')
  vi.stubEnv('GOMQ_CLUSTER_SECRET', 'of a test')
})
afterEach(async () => {
  if (process.env['GOMQ_CONTAINERS'] !== undefined)
    await compose('--profile', 'single', '--profile', 'cluster', 'down', '--volumes')
})

test(
  'a broker in a container keeps what it acknowledged when its process is killed',
  async () => {
    await compose('up', '--detach', '--build')
    const mq = await connected([HOST_URLS[0]!])
    const before = await mq.publish('kept', 'before', { qos: 1 })
    await docker('exec', await containerOf('gomq'), 'sh', '-c', 'kill -9 $(cat /proc/1/task/1/children)')
    const after = await mq.publish('kept', 'after', { qos: 1 })
    const seen: unknown[] = []
    for await (const { value, offset } of await mq.subscribe('kept', { qos: 1, from: 'earliest' })) {
      seen.push([value, offset])
      if (offset === after.offset) break
    }
    expect(seen).toEqual([
      ['before', before.offset],
      ['after', after.offset],
    ])
    await mq.close()
  },
  FIRST_MESSAGE_MS_MAX,
)

test("the README's lines subscribe and publish in the container", async () => {
  const [sub, pub] = readPage('README.md').match(/^docker exec .*/gm)!
  // `-it` needs a terminal.
  const inTerminal = (command: string) => ['--quiet', '--return', '--command', command, '/dev/null']
  await compose('up', '--detach')
  await (await connected([HOST_URLS[0]!])).close()
  const subscriber = spawn('script', inTerminal(sub))
  onTestFinished(() => void subscriber.kill())
  let printed = ''
  subscriber.stdout.on('data', (chunk) => (printed += chunk))
  await expect.poll(() => run('script', ...inTerminal(pub!)).then(() => printed)).toContain('hello world')
})

test('the container of docs/operating/security.md has an administrator, and its broker asks for the password', async () => {
  await compose('build')
  const folder = mkdtempSync(join(tmpdir(), 'gomq-admin-'))
  writeFileSync(join(folder, 'admin.txt'), 'a good password\n')
  const [command] = blocksOf(readPage('docs/operating/security.md'))
    .flatMap((block) => commandsOf(block).map(({ text }) => text))
    .filter((text) => text.startsWith('docker run'))
  const container = `${PROJECT}-admin`
  const named = command!
    .replace('docker run', `docker run --detach --name ${container}`)
    .replace('gomq-data', container)
  try {
    await run('sh', '-c', `cd ${folder} && ${named}`)
    const login = { username: 'admin', password: 'a good password' }
    const mq = await connected([HOST_URLS[0]!], login)
    await mq.publish('a', 'of the administrator', { qos: 1 })
    await mq.close()
    await expect(connect(HOST_URLS[0]!)).rejects.toMatchObject({ code: 'AUTH_FAILED' })
  } finally {
    await docker('rm', '--force', '--volumes', container)
    await docker('volume', 'rm', container)
    rmSync(folder, { recursive: true })
  }
})

test.for([
  ['TLS', '--env GOMQ_TLS_CERT=/tls/broker.pem --env GOMQ_TLS_KEY=/tls/broker.key'],
  ['a read-only root', '--read-only'],
] as const)('a container with %s becomes healthy, also after it was killed', async ([, flags]) => {
  await compose('build')
  using authority = new CertificateAuthority()
  authority.issue('broker', { hosts: ['mq.test'] })
  chmodSync(authority.directory, 0o755)
  const mount = `--volume=${authority.directory}:/tls:ro`
  const container = (
    await docker('create', '--health-interval=1s', mount, '--env=GOMQ_INSECURE=true', ...flags.split(' '), 'gomq')
  ).trim()
  onTestFinished(async () => void (await docker('rm', '--force', '--volumes', container)))
  for (let i = 0; i < 2; i++) {
    await docker('start', container)
    await expect.poll(() => docker('inspect', '--format={{json .State.Health}}', container)).toContain('"healthy"')
    await docker('kill', container)
  }
})

test('programs on the host and in a container follow the leader of three brokers, and no acknowledged message is lost', async () => {
  await compose('--profile', 'cluster', 'up', '--detach', '--build')
  const mq = await connected(HOST_URLS)
  const acked = new Set<unknown>()
  let isOver = false
  const fromHost = (async () => {
    for (let i = 0; !isOver; i++) {
      await mq.publish('all', `host ${i}`, { qos: 1 })
      acked.add(`host ${i}`)
    }
  })()
  /** Publishes from the brokers' network, to brokers that need not lead. */
  const fromContainers = async (round: number, away: string) => {
    const [inside] = BROKERS.filter((name) => name !== away)
    for (const name of BROKERS.filter((each) => each !== away)) {
      const flags = ['--connect', `${name}:9000`, '--topic', 'all', '--qos', '1']
      const value = `container ${round} ${name}`
      await docker('exec', await containerOf(inside!), 'gomqctl', ...flags, 'pub', value)
      acked.add(value)
    }
  }
  const leader = async () => {
    for (;;) {
      if (mq.isConnected) return BROKERS[Number(mq.broker!.id.slice(1)) - 1]!
      await sleep(200)
    }
  }

  await fromContainers(0, '')
  const killed = await leader()
  await docker('kill', await containerOf(killed))
  await fromContainers(1, killed)
  await docker('start', await containerOf(killed))
  await sleep(10_000)
  const cut = await leader()
  const container = await containerOf(cut)
  await docker('network', 'disconnect', `${PROJECT}_default`, container)
  await sleep(15_000)
  await fromContainers(2, cut)
  await docker('network', 'connect', '--alias', cut, `${PROJECT}_default`, container)
  await sleep(5_000)
  isOver = true
  await fromHost

  const last = await mq.publish('all', 'last', { qos: 1 })
  const missing = new Set(acked)
  for await (const { value, offset } of await mq.subscribe('all', { qos: 1, from: 'earliest' })) {
    missing.delete(value)
    if (offset === last.offset) break
  }
  expect([...missing]).toEqual([])
  process.stdout.write(`containers: ${acked.size} acknowledged, ${missing.size} lost\n`)
  await mq.close()
})
