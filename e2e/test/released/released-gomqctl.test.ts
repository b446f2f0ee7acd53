import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { TESTED } from '../../releases/versions.js'
import { gomqctl } from '../support/clients/gomqctl.js'
import { BrokerProcess } from '../support/processes/broker-process.js'
import { expectAsReleased } from '../support/released/accepted-differences.js'
import { levelOf, Release } from '../support/released/release.js'

/**
 * One call: its arguments, separated by spaces. DATA stands for the broker's data directory, and OWN for a folder of
 * this test.
 */
interface Call {
  readonly args: string
  readonly input?: string
  /** The output is different each time, for example because it contains measured values. */
  readonly isOther?: true
}

/** Each command with its flags, in an order in which every command has something to do. */
const CALLS: readonly Call[] = [
  { args: '-t a -q 1 pub hello' },
  { args: '--topic a --qos 2 publish -k k1 -H n=v --ttl 1h --quiet keyed' },
  { args: '-t a -q 1 pub --lines', input: 'first\nsecond\n' },
  { args: '-t a -q 1 pub -', input: 'all of\nit' },
  { args: '-t a -q 1 --compression deflate pub --template -n 3 --interval 1ms n{{n}}' },
  { args: '-t a/r -q 1 -r 1 pub kept' },
  { args: '-t a/c -q 1 --retain 1 pub cleared' },
  { args: '-t a/c -q 1 --retain 1 pub -', input: '' },
  { args: '-t a pub unstored' },
  { args: '-t a/# sub --from earliest --exit-at-end' },
  { args: '-t a sub -f earliest -n 2 -F json' },
  { args: '-t a sub -f 0 -n 3 -F raw --keep-alive 5' },
  { args: '-t a sub -f 2020-01-01T00:00:00Z -n 3 -F screen' },
  { args: '-t a/r sub -n 1 --json' },
  { args: '-t nothing sub -W 300ms --will-topic w --will-message lost --will-qos 1 --will-retain 0' },
  { args: '--client-id c --session-expiry 1h -t a -q 1 sub --name s --from earliest -n 2' },
  { args: '--client-id c --session-expiry 1h -t a -q 1 sub --name s -n 2' },
  { args: '--client-id d --no-clean-session -t a -q 2 sub --from earliest -n 1' },
  { args: '--client-id d --clean-session 1 -t a sub --from earliest -n 1' },
  { args: 'list' },
  { args: '-t a ls --json' },
  { args: 'topics' },
  { args: 'topics --json' },
  { args: 'sessions --json' },
  { args: 'subscriptions' },
  { args: 'subscriptions --json' },
  { args: 'policy set a --max-age 7d --max-bytes 1GiB --max-count 1000' },
  { args: 'policy set k/# --compact --tombstone 1h' },
  { args: 'policy set j --acked' },
  { args: 'policy set a --max-count 1 --dry-run --json', isOther: true },
  { args: 'policy list --json' },
  { args: 'policy get a' },
  { args: 'policy rm j' },
  { args: 'policy get j' },
  { args: 'cluster --json' },
  { args: 'version', isOther: true },
  { args: 'bench pub -n 200 --size 10 --producers 2 --topics 2 --window 10 --json', isOther: true },
  { args: 'bench sub -t a --from earliest -n 3 --json', isOther: true },
  { args: 'bench e2e -n 200 --json', isOther: true },
  { args: 'bench latency --rate 200 --duration 500ms --json', isOther: true },
  { args: 'log verify DATA --live', isOther: true },
  { args: 'log dump DATA --live -t a --values text', isOther: true },
  { args: 'log dump DATA --live --control --json', isOther: true },
  { args: 'log backup DATA OWN/backup --verify', isOther: true },
  { args: 'log restore OWN/backup OWN/restored', isOther: true },
  { args: 'log repair OWN/restored', isOther: true },
  { args: '-t a/# pub x' },
  { args: '-t a sub -f 1000000000 -n 1' },
]

/** Calls with mistakes that scripts may have. */
const CARELESS_CALLS: readonly Call[] = [
  { args: '-t bare -q 1 pub --ttl 3600 x' },
  { args: '-t bare -q 1 pub -n 2 --interval 0.01 x' },
  { args: '-t careless -q 1 --session-expiry 3600 --client-id s pub x' },
  { args: '-t careless -q 1 pub -', input: '\ufeffa\r\nb\r\n' },
  { args: '-t careless sub --from earliest --exit-at-end -F raw' },
  { args: '-t nothing sub -W 1 -n 1' },
  { args: '-t lines -q 1 pub', input: '\ufeffa\r\nb\r\n' },
  { args: '-t lines sub --from earliest --exit-at-end -F raw' },
  { args: '-t several -q 1 pub a b' },
  { args: '-t several sub --from earliest --exit-at-end' },
  { args: 'policy set m --max-age 604800' },
  { args: 'policy set k2 --compact --tombstones 3600' },
  { args: 'bench pub -n 10 --rate 1000 --interval 1 --json', isOther: true },
  ...['-t a -q 3 pub x', '-t a -q 1 pub --ttl 0 x', '-t a pub --nope x', 'nope', '-t a -t b pub x', 'policy set m'].map(
    (args) => ({ args }),
  ),
]

describe.each(TESTED)('release %s', (version) => {
  const own = mkdtempSync(join(tmpdir(), 'gomq-gomqctl-'))
  let release: Release
  beforeAll(() => {
    release = new Release(version)
  })
  afterAll(() => {
    release[Symbol.dispose]()
    rmSync(own, { recursive: true, force: true })
  })

  test('its gomqctl and that of today do the same with its broker and with that of today', async () => {
    // Each gomqctl has its own broker, because the calls change what is stored.
    await using asReleased = await BrokerProcess.start({ main: release.broker })
    await using upgraded = await BrokerProcess.start()
    await using behind = await BrokerProcess.start({ main: release.broker })
    await using today = await BrokerProcess.start()
    for (const call of [...CALLS, ...CARELESS_CALLS]) {
      const isCareless = CARELESS_CALLS.includes(call)
      const [expected, withOurBroker, withItsBroker, actual] = await Promise.all([
        outcomeOf(call, asReleased, release.gomqctl),
        isCareless ? undefined : outcomeOf(call, upgraded, release.gomqctl),
        isCareless || call.isOther ? undefined : outcomeOf(call, behind),
        outcomeOf(call, today),
      ])
      if (withOurBroker) expect(withOurBroker, `its gomqctl with our broker: ${call.args}`).toMatchObject(expected)
      if (withItsBroker) expect(actual, `our gomqctl with its broker: ${call.args}`).toMatchObject(withItsBroker)
      expectAsReleased(version, `gomqctl ${call.args}`, expected, actual)
    }
  }, 600_000)

  if (levelOf(version) < 4)
    test('at its broker, our gomqctl asks for --http, and does not use the HTTP address of another broker', async () => {
      await using old = await BrokerProcess.start({ main: release.broker })
      await using other = await BrokerProcess.start()
      const { code, stderr } = await gomqctl(other, ['topics', '-c', old.tcp], { env: { GOMQ_HTTP: other.httpUrl } })
      expect(stderr).toMatch(/is older than 0\.4\.0.* --http host:port\n$/)
      expect(code).not.toBe(0)
    })

  /** The exit code and output of a call. `main` is the program; by default the current version. */
  async function outcomeOf({ args, input = '', isOther }: Call, broker: BrokerProcess, main?: string) {
    const folder = join(own, basename(broker.dataDirectory))
    const words = args.split(' ').map((word) => word.replace('DATA', broker.dataDirectory).replace('OWN', folder))
    const env = { GOMQ_HTTP: new URL(broker.httpUrl).host }
    const { code, stdout } = await gomqctl(broker, words, { ...(main !== undefined && { main }), input, env })
    // The old `log verify` reports a later broker's staging folder as an unknown but harmless file.
    const lines = stdout.split('\n').filter((line) => line !== '' && !/harmless.*staging\./.test(line))
    const printed = isOther ? lines.length > 0 : stdout.split('\n').map(readable)
    return code === 0 ? { code, printed } : { refused: code, isOfInput: code === 64, printed }
  }
})

/** A line of output: an object, to which a later version may have added fields, or text. */
function readable(line: string): unknown {
  if (!line.startsWith('{')) return withoutMoment(line)
  return JSON.parse(line, (name, value) => (MOMENT.has(name) ? undefined : value))
}

/** Fields whose values differ between brokers or between moments. */
const MOMENT = new Set([
  ...['offset', 'retainedOffset', 'position', 'lag', 'timestamp', 'closedAt', 'before', 'epoch', 'highWatermark'],
  ...['storeId', 'startedAtMs', 'logEndOffset', 'version', 'featureLevelMax', 'lagSec', 'unackedSec'],
])

function withoutMoment(text: string): string {
  return text.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z|127\.0\.0\.1:\d+|\d+/g, '0')
}
