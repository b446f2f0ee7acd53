import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { beforeAll, expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'

const MAIN = fileURLToPath(new URL('../../../../apps/gomqctl/bin/gomqctl.js', import.meta.url))
/**
 * Long enough for gomqctl to notice that its reader has gone, but short enough to fail soon if a message never arrives.
 */
const PIPELINE_TIMEOUT_MS = 30_000

const broker = sharedBroker()

beforeAll(async () => {
  await gomqctl(broker, ['-t', 'quiet', '-q', '1', 'pub', '--each', 'one', 'two'])
})

/** Runs a shell pipeline, with `gomqctl` as the built program. Returns its output, and rejects if it does not end. */
async function pipeline(line: string): Promise<string> {
  const script = `set -o pipefail; gomqctl() { "${process.execPath}" "${MAIN}" "$@"; }; ${line}`
  const env = { ...process.env, XDG_CONFIG_HOME: '/nonexistent', GOMQ_CONNECT: broker.tcp }
  const { stdout } = await promisify(execFile)('bash', ['-c', script], { env, timeout: PIPELINE_TIMEOUT_MS })
  return stdout
}

test.each([
  ['gomqctl -t quiet sub --from earliest | head -1', 'one\n'],
  ['gomqctl -t quiet sub --from earliest | grep -m1 two', 'two\n'],
  ['gomqctl -t quiet sub | true', ''],
])('%s ends on a quiet topic, when its reader has gone', async (line, printed) => {
  expect(await pipeline(line)).toBe(printed)
})

test.each(['gomqctl -t quiet -q 1 pub - < /', 'gomqctl -t quiet -q 1 pub --lines < /'])(
  '%s is refused: a directory is no message',
  async (line) => {
    expect(await pipeline(`${line} 2>&1 || echo $?`)).toBe(
      'gomqctl: standard input is a directory; name one of its files behind <\n64\n',
    )
  },
)

test('a slow reader gets every message', async () => {
  const line = 'gomqctl -t quiet sub --from earliest -W 2s | { sleep 1; cat; }'
  expect(await pipeline(line)).toBe('one\ntwo\n')
})
