import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'

const usual = sharedBroker()
const other = sharedBroker()

/** Runs a command line in an environment that names the usual broker. */
const run = (line: string) => gomqctl(usual, line.split(' '), { env: { GOMQ_HTTP: usual.httpUrl } })

test('--connect names the broker for a command that administers, too', async () => {
  await run('pub orders here -q 1')
  await run(`pub orders there -q 1 -c ${other.tcp}`)
  expect((await run(`list orders -c ${other.tcp}`)).stdout).toMatch(/\torders\t\tthere\n$/)
  expect(await run(`topics delete orders -c ${other.tcp}`)).toMatchObject({ code: 0 })
  expect((await run(`list orders -c ${other.tcp}`)).stdout).toBe('')
  expect((await run('sub orders --from earliest --exit-at-end')).stdout).toBe('here\n')
})

test.each(['pub mail x -q 1', 'bench pub -n 1 -t mail'])(
  'with --http of another broker, %s is refused',
  async (line) => {
    const { code, stderr } = await run(`${line} --http ${other.httpUrl}`)
    expect(stderr).toMatch(
      /is not the broker with HTTP at .*--connect host:port; the address comes from .* GOMQ_CONNECT/,
    )
    expect(code).toBe(64)
    expect((await run('list mail')).stdout).toBe('')
  },
)

test('--http and a weaker --connect work together if they lead to one broker', async () => {
  expect(await gomqctl(usual, ['pub', 'news', 'x', '--http', usual.httpUrl])).toMatchObject({
    code: 0,
    stderr: '1 message sent\n',
  })
})

test('version asks the broker that --http names', async () => {
  expect((await run(`version --http ${other.httpUrl}`)).stdout).toMatch(/\ngomq \d/)
  expect((await run(`version --http ${other.httpUrl.replace('http:', 'https:')}`)).stdout).toContain('(no broker at')
})
