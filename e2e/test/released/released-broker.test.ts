import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePort } from '@gomq/test-support'
import { afterAll, beforeAll, describe, test } from 'vitest'
import { TESTED } from '../../releases/versions.js'
import { BROKER_MAIN } from '../support/processes/broker-process.js'
import { expectAsReleased } from '../support/released/accepted-differences.js'
import { Release } from '../support/released/release.js'

/** One start of a broker: arguments, environment variables, and the file for `--config`. */
interface Start {
  readonly args?: string
  readonly env?: Readonly<Record<string, string>>
  readonly toml?: string
  /** Whether all output must be equal. Otherwise the ready line may also have the address for MQTT. */
  readonly isWhole?: boolean
}

/** The starts, by name. Options that do not affect each other share one start. */
const STARTS: Readonly<Record<string, Start>> = {
  'with defaults': { isWhole: true },
  'with sizes and times': {
    args:
      '--message-bytes-max 1000000 --segment-bytes 1MiB --snapshot-interval-bytes 1MiB --tail-cache-bytes 0 ' +
      '--unsynced-bytes-max 1MiB --clean-interval-ms 100 --shutdown-timeout-ms 10000 --disk-reserve-bytes 0',
  },
  'with names and limits': {
    args:
      '--node-id=b1 --cluster c1 --replicas 1 --lease-ms 5000 --http-hosts a,b.example --insecure --log-level warn ' +
      '--connections-max 5 --connections-per-address-max 5 --retained-topics-max 10 --advertise-tcp b.example:9000',
  },
  'with variables, those of gomqctl too': {
    env: {
      ...{ GOMQ_MESSAGE_BYTES_MAX: '1MiB', GOMQ_LOG_LEVEL: 'warn', GOMQ_INSECURE: '1', GOMQ_NODE_ID: '' },
      ...{ GOMQ_UNKNOWN: '1', GOMQ_CONNECT: '127.0.0.1:1', GOMQ_TOPIC: 'A', GOMQ_USERNAME: 'x', GOMQ_PASSWORD: 'y' },
    },
  },
  'with a file': {
    toml: '\ufeffmessage-bytes-max = 1048576\ninsecure = true\nhttp-hosts = ["a", "b"]\nlog-level = "info"\n',
  },
  'with an unknown option': { args: '--nope' },
  'with a word': { args: 'extra' },
  'with a size that is too large': { args: '--message-bytes-max 65MiB' },
  'with an address for everybody': { args: '--tcp 0.0.0.0:1' },
  'with an unknown name in a file': { toml: 'nope = 1\n' },
  'with a file that is not there': { args: '--config nowhere.toml' },
  '--version': { args: '--version' },
}

/** For a start that fails, its exit code. Otherwise the broker's output when ready, and its exit code after SIGTERM. */
async function outcomeOf(main: string, { args = '', env = {}, toml, isWhole = false }: Start): Promise<unknown> {
  const folder = mkdtempSync(join(tmpdir(), 'gomq-start-'))
  try {
    if (toml !== undefined) writeFileSync(join(folder, 'gomq.toml'), toml)
    const [tcp, http, mqtt] = [await freePort(), await freePort(), await freePort()]
    const given = args.split(' ').filter((word) => word !== '')
    const flags = [
      ...['--data-dir', 'data', '--http', `127.0.0.1:${http}`],
      ...(given.includes('--tcp') ? [] : ['--tcp', `127.0.0.1:${tcp}`]),
      ...(toml === undefined ? [] : ['--config', 'gomq.toml']),
    ]
    // The first release does not know this option, and ignores the environment variable.
    const child = spawn(process.execPath, [main, ...flags, ...given], {
      cwd: folder,
      env: { ...process.env, GOMQ_MQTT: `127.0.0.1:${mqtt}`, ...env },
      stdio: ['ignore', 'pipe', 'ignore'],
    })
    let printed = ''
    child.stdout.on('data', (chunk: Buffer) => {
      printed += chunk.toString()
      if (printed.includes('ready')) child.kill()
    })
    const [code] = await once(child, 'close')
    const line = printed.replace(/\d+\.\d+\.\d+(\+\w+)?$/m, 'VERSION').replace(/:\d+/g, ':PORT')
    return code === 0
      ? { code, line: isWhole ? line : line.replace(/ mqtt=\S+/, '') }
      : { refused: code, isOfInput: code === 64 || code === 78 }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** The outcomes of this version, which are the same for the comparison with every release. */
const today = new Map<string, Promise<unknown>>()

describe.each(TESTED)('release %s', (version) => {
  let release: Release
  beforeAll(() => {
    release = new Release(version)
  })
  afterAll(() => release[Symbol.dispose]())

  test.each(Object.keys(STARTS))('gomq %s has the same result as with the broker of that release', async (name) => {
    const start = STARTS[name]!
    if (!today.has(name)) today.set(name, outcomeOf(BROKER_MAIN, start))
    // Two brokers cannot listen on the given port at once.
    if (start.args?.includes('--tcp ')) await today.get(name)
    expectAsReleased(version, `gomq ${name}`, await outcomeOf(release.broker, start), await today.get(name))
  })
})
