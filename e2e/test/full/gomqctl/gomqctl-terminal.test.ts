import { beforeAll, describe, expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'

const broker = sharedBroker()

beforeAll(async () => {
  await gomqctl(broker, ['-t', 'A/x', '-q', '1', '-k', 'c42', 'pub', '--each', '\u001b[31mred\u0007', 'y'.repeat(500)])
})

const onTerminal = (...args: string[]) => gomqctl(broker, args, { isTerminal: true })

describe('gomqctl on a terminal', () => {
  test('shows list as a table that fits the width', async () => {
    const { code, stdout } = await onTerminal('-t', 'A/#', 'list')
    expect(code).toBe(0)
    const lines = stdout.trimEnd().split('\n')
    expect(lines).toHaveLength(3)
    expect(lines[0]).toMatch(/^OFFSET {2}TIME +TOPIC {2}KEY {2}VALUE$/)
    expect(lines[1]).toMatch(/ A\/x {4}c42 {2}\\u001b\[31mred\\u0007$/)
    expect(lines[2]).toMatch(/ y+…$/)
    for (const line of lines) expect(line.length, line).toBeLessThanOrEqual(100)
  })

  test('says when a list is empty, and prints nothing into a pipe', async () => {
    expect(await onTerminal('-t', 'nobody', 'list')).toMatchObject({
      code: 0,
      stdout: '',
      stderr: 'gomqctl: nothing is stored in nobody\n',
    })
    expect(await gomqctl(broker, ['-t', 'nobody', 'list'])).toMatchObject({ code: 0, stdout: '', stderr: '' })
  })

  test('says what sub listens to, and escapes control characters in messages', async () => {
    const { stdout, stderr } = await onTerminal('-t', 'A/#', 'sub', '--from', 'earliest', '-n', '1')
    expect(stdout).toBe('A/x  \\u001b[31mred\\u0007\n')
    expect(stderr).toBe(`gomqctl: listening to A/# at ${broker.tcp}; Ctrl-C ends it\n`)
    const piped = await gomqctl(broker, ['-t', 'A/#', 'sub', '--from', 'earliest', '-n', '1'])
    expect(piped).toMatchObject({ stdout: '\u001b[31mred\u0007\n', stderr: '' })
  })

  test('uses the format that --format names', async () => {
    const { stdout } = await onTerminal('-t', 'A/#', 'sub', '--from', 'earliest', '-n', '1', '--format', 'text')
    expect(stdout).toBe('\u001b[31mred\u0007\n')
  })

  test('says when QoS 0 is stored, and says nothing if a message is stored or retained', async () => {
    const hint = 'gomqctl: QoS 0: not stored unless a group reads the topic; --qos 1 stores it\n'
    expect((await onTerminal('-t', 'B', 'pub', 'x')).stderr).toBe(`${hint}1 message sent\n`)
    expect((await onTerminal('-t', 'B', '--quiet', 'pub', 'x')).stderr).toBe('')
    expect((await onTerminal('-t', 'B', '-r', '1', 'pub', 'x')).stderr).toBe('1 message sent\n')
    expect((await onTerminal('-t', 'B', 'pub', '--delay', '1h', 'x')).stderr).toMatch(/^1 message /)
    expect((await onTerminal('-t', 'B', '-q', '1', 'pub', 'x')).stderr).toMatch(/^1 message stored, /)
    expect((await gomqctl(broker, ['-t', 'B', 'pub', 'x'])).stderr).toBe('1 message sent\n')
  })
})
