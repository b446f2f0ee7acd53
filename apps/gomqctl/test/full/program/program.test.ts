import { writeFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { contextFile, writeContexts } from '../../../src/connecting/context-file.js'
import { globalsOf } from '../../../src/connecting/globals.js'
import { Exit } from '../../../src/output/exit.js'
import { ownVersion } from '../../../src/own-version.js'
import { descendantsOf, pathOf } from '../../../src/program/command-tree.js'
import { buildProgram } from '../../../src/program/program.js'
import { type Outcome, run as runWhole, useCleanEnvironment, words } from '../../harness/run.js'

useCleanEnvironment()

/**
 * Parses a command line, and stops before its action. A call is the command, its arguments and options unless they are
 * empty, and the global options.
 */
async function run(args: readonly string[]): Promise<Outcome & { readonly calls: readonly (readonly unknown[])[] }> {
  const calls: unknown[][] = []
  const program = buildProgram()
  for (const command of [program, ...descendantsOf(program)]) {
    command.configureOutput({ getOutHelpWidth: () => 100, getErrHelpWidth: () => 100 })
    command.hook('preAction', (_, called) => {
      if (called !== command) return
      const given = [...called.processedArgs, called.opts()].filter(
        (each) => JSON.stringify(each)?.match(/^(\[]|{})$/) === null,
      )
      calls.push([pathOf(called), ...given, globalsOf(called)])
      throw new Exit(0)
    })
  }
  return { ...(await runWhole(args, false, program)), calls }
}

const defaults = {
  connect: ['gomq://127.0.0.1:9000'],
  http: 'http://127.0.0.1:8000',
  topic: [],
  qos: 0,
  retain: false,
  json: false,
  quiet: false,
}

describe('pub', () => {
  const globals = { ...defaults, connect: ['gomq://127.0.0.1:9000'], topic: ['A'], qos: 1, retain: true }

  test.each([
    '--topic A --connect 127.0.0.1:9000 --qos 1 --retain 1 pub hello world everyone',
    'pub hello world everyone --topic A --connect 127.0.0.1:9000 --qos 1 --retain 1',
    '--topic A pub --qos 1 hello world --retain 1 everyone --connect 127.0.0.1:9000',
    'pub --topic A --qos 1 --retain 1 hello world everyone',
    '-t A -q 1 -r 1 pub hello world everyone',
    '-tA -q1 -r1 publish hello world everyone',
    '--topic=A --qos=1 --retain=true pub -- hello world everyone',
    '-t A -q 1 --retain pub hello world everyone',
    'pub -r hello world everyone -t A -q 1',
    'pub hello world everyone -t A --retain -q 1',
    'pub hello world everyone -t A -q 1 --retain',
  ])('%s publishes three words, stored and retained', async (line) => {
    const { calls, exitCode } = await run(words(line))
    expect(exitCode).toBe(0)
    expect(calls).toMatchObject([['pub', ['hello', 'world', 'everyone'], globals]])
  })

  test('QoS and retain are 0 by default', async () => {
    expect((await run(['-t', 'A', 'pub', 'x'])).calls).toEqual([['pub', ['x'], { ...defaults, topic: ['A'] }]])
  })

  test.each([
    ['-k c42 -H a=1 -t A pub x', ['x'], { key: 'c42', header: { a: '1' } }],
    ['-t A pub x -H a=1 --key c42 -H b=2', ['x'], { key: 'c42', header: { a: '1', b: '2' } }],
    ['-t A pub --lines', [], { lines: true }],
    ['--each -t A pub x y', ['x', 'y'], { each: true }],
    ['--lines -t A pub', [], { lines: true }],
    ['-t A pub -', ['-'], {}],
    ['-n 3 --interval 1.5s --template -t A pub {{n}}', ['{{n}}'], { count: 3, interval: 1500, template: true }],
    ['--ttl 60d -t A pub x', ['x'], { ttl: 60 * 86_400_000 }],
    ['-t A pub -- -1 --qos', ['-1', '--qos'], {}],
    ['-t A pub sub list', ['sub', 'list'], {}],
    ['-t A pub -- --retain', ['--retain'], {}],
  ])('%s is understood', async (line, messages, options) => {
    const { calls } = await run(words(line))
    const given = [messages, options].filter((each) => Object.keys(each).length > 0)
    expect(calls.map((call) => call.slice(1, -1))).toEqual([given])
  })

  test('an empty word is an empty message', async () => {
    expect((await run(['-t', 'A', 'pub', ''])).calls[0]![1]).toEqual([''])
  })
})

describe('sub', () => {
  test.each([
    ['-t A sub', { from: 'new' }],
    ['--from earliest --count 3 -t A sub', { from: 'earliest', count: 3 }],
    ['-t A sub -f 42 -n 3 -W 10s', { from: { offset: 42 }, count: 3, timeout: 10_000 }],
    ['-t A subscribe -F raw --exit-at-end', { from: 'new', format: 'raw', exitAtEnd: true }],
    ['-t A sub --name bills', { from: 'new', name: 'bills' }],
    ['-t A sub --group billing', { from: 'new', group: 'billing' }],
  ])('%s is understood', async (line, options) => {
    expect((await run(words(line))).calls).toEqual([['sub', options, { ...defaults, topic: ['A'] }]])
  })

  test('several topics are several filters', async () => {
    expect((await run(words('-t a/# sub -t b'))).calls).toEqual([
      ['sub', { from: 'new' }, { ...defaults, topic: ['a/#', 'b'] }],
    ])
  })
})

test.each([
  ['-t A sub orders/# b', "gomqctl sub --topic 'orders/#' --topic b"],
  ['-t A ls B', 'gomqctl list --topic B'],
  ['pub hello', 'no topic is given'],
  ['pub orders/# hello', 'holds a wildcard'],
])('%s is refused, since its topic is not clear', async (line, text) => {
  expect(await runWhole(words(line))).toMatchObject({ exitCode: 64, stderr: expect.stringContaining(text) })
})

describe('other commands', () => {
  const wrong = 'set a/#/b, set, get, set a --max-age 0, set a --max-bytes 1GB, set a --tombstone -1, nothing'
  test.each(wrong.split(', '))('policy %s is a usage error', async (line) => {
    expect(await run(words(`policy ${line}`))).toMatchObject({ calls: [], exitCode: 64 })
  })

  test.each(['list', 'ls', '--json list'])('%s calls the command list', async (line) => {
    expect((await run(words(line))).calls).toEqual([['list', { ...defaults, json: line.includes('json') }]])
  })

  test.each([
    ['topics A', "'A' is not a command of topics; see 'gomqctl help topics'"],
    ['groups billing', "did you mean 'gomqctl groups show billing'?"],
    ['groups pasue billing', "did you mean 'gomqctl groups pause'?"],
    ['schedules add nightly jobs --every 1h', "did you mean 'gomqctl schedules set'?"],
    ['users create ann', "did you mean 'gomqctl users add'?"],
    ['status', "Did you mean 'gomqctl cluster'?"],
    ['redrive billing', "Did you mean 'gomqctl groups redrive'?"],
    ['why order-7', 'gomqctl search order-7'],
    ['why 812', 'gomqctl search --offset 812'],
    ['topics delete A B', 'Put quotes around a value with spaces'],
    ['help lst', "unknown command 'lst'"],
    ['lst --help', "unknown command 'lst'"],
    ['-t A pub --retain no x', "argument 'no' is invalid. Use 0 or 1."],
  ])("the error for '%s' tells what is wrong", async (line, message) => {
    const { calls, exitCode, stdout, stderr } = await run(words(line))
    expect({ calls, exitCode, stdout }).toEqual({ calls: [], exitCode: 64, stdout: '' })
    expect(stderr).toContain(message)
  })

  test.each(['--connect gomq://ann:se/cret@h', '--connect ann:cret,x@h', '--http http://ann:secret@h'])(
    "the error for '%s' does not repeat the password",
    async (line) => {
      const { exitCode, stderr } = await run(words(`${line} list`))
      expect(exitCode).toBe(64)
      expect(stderr).not.toContain('cret')
    },
  )

  test.each(['--version', '-V'])('%s prints the version of gomqctl', async (line) => {
    expect(await run([line])).toMatchObject({ exitCode: 0, stdout: `gomqctl ${ownVersion()}\n`, stderr: '' })
  })

  test('environment variables set the options that are not given', async () => {
    process.env['GOMQ_CONNECT'] = 'broker:1'
    process.env['GOMQ_TOPIC'] = 'fromEnvironment'
    process.env['GOMQ_CLIENT_ID'] = 'me'
    const globals = {
      ...defaults,
      connect: ['gomq://broker:1'],
      namedBy: 'connect',
      topic: ['fromEnvironment'],
      clientId: 'me',
    }
    expect((await run(['list'])).calls).toEqual([['list', globals]])
    expect((await run(['list', '-t', 'A'])).calls).toEqual([['list', { ...globals, topic: ['A'] }]])
  })
})

describe('connection options', () => {
  test.each([
    ['--username', 'GOMQ_USERNAME', 'username', 'bill', 'ann', 'bill', 'ann'],
    ['--password', 'GOMQ_PASSWORD', 'password', 'secret', 'other', 'secret', 'other'],
    ['--password-file', 'GOMQ_PASSWORD_FILE', 'passwordFile', 'a.txt', 'b.txt', 'a.txt', 'b.txt'],
    ['--client-id', 'GOMQ_CLIENT_ID', 'clientId', 'me', 'you', 'me', 'you'],
    ['--keep-alive', 'GOMQ_KEEP_ALIVE', 'keepAlive', '5', '7', 5, 7],
    ['--clean-session', 'GOMQ_CLEAN_SESSION', 'cleanSession', '1', '0', true, false],
    ['--session-expiry', 'GOMQ_SESSION_EXPIRY', 'sessionExpiry', '1h', '9s', 3600, 9],
    ['--compression', 'GOMQ_COMPRESSION', 'compression', 'deflate', 'none', 'deflate', 'none'],
    ['--will-topic', 'GOMQ_WILL_TOPIC', 'willTopic', 'gone', 'lost', 'gone', 'lost'],
    ['--will-message', 'GOMQ_WILL_MESSAGE', 'willMessage', 'bye', 'off', 'bye', 'off'],
    ['--will-qos', 'GOMQ_WILL_QOS', 'willQos', '2', '0', 2, 0],
    ['--will-retain', 'GOMQ_WILL_RETAIN', 'willRetain', '1', '0', true, false],
    ['--qos', 'GOMQ_QOS', 'qos', '2', '1', 2, 1],
    ['--retain', 'GOMQ_RETAIN', 'retain', '1', '0', true, false],
  ])('%s overrides %s, and both are in the help', async (flag, variable, name, first, second, given, fallback) => {
    expect((await run(['help'])).stdout.replace(/\s+/g, ' ')).toMatch(new RegExp(`${flag} <.*env: ${variable}\\)`))
    process.env[variable] = second
    expect((await run(['list'])).calls).toEqual([['list', { ...defaults, [name]: fallback }]])
    expect((await run([flag, first, 'pub'])).calls).toEqual([['pub', { ...defaults, [name]: given }]])
    expect((await run(['pub', flag, first])).calls).toEqual([['pub', { ...defaults, [name]: given }]])
  })

  test('an option overrides the environment, which overrides the context in use, which overrides a default', async () => {
    const file = contextFile()
    writeContexts(file, {
      current: 'prod',
      byName: new Map([
        ['prod', { http: 'prod:1', qos: '1', topic: ['a', 'b'] }],
        ['test', { http: 'test:2' }],
      ]),
    })
    const prod = { ...defaults, http: 'http://prod:1', namedBy: 'http', qos: 1, topic: ['a', 'b'] }
    expect((await run(['list'])).calls).toEqual([['list', prod]])
    process.env['GOMQ_QOS'] = '2'
    expect((await run(['list'])).calls).toEqual([['list', { ...prod, qos: 2 }]])
    expect((await run(words('pub --qos 0 -t c'))).calls).toEqual([['pub', { ...prod, qos: 0, topic: ['c'] }]])
    delete process.env['GOMQ_QOS']
    process.env['GOMQ_CONTEXT'] = 'test'
    expect((await run(['list'])).calls).toEqual([['list', { ...defaults, http: 'http://test:2', namedBy: 'http' }]])
    expect((await run(words('--context prod list'))).calls).toEqual([['list', prod]])
    expect((await run(['--context', '', 'list'])).calls).toEqual([['list', defaults]])
  })

  test('a missing context ends with 64 and a damaged file with 78, and in both cases no command runs', async () => {
    expect(await run(words('--context nowhere list'))).toMatchObject({
      calls: [],
      exitCode: 64,
      stderr: 'gomqctl: there is no context "nowhere"; add one with gomqctl context add\n',
    })
    writeContexts(contextFile(), { current: undefined, byName: new Map() })
    writeFileSync(contextFile(), '{')
    for (const line of ['list', '-t A pub x', '-t A sub', 'topics', 'version'])
      expect(await run(words(line)), line).toMatchObject({ calls: [], exitCode: 78, stdout: '' })
    expect(await run(['help'])).toMatchObject({ exitCode: 0 })
  })

  test('of a password and a password file the one from the stronger source is used', async () => {
    writeContexts(contextFile(), { current: 'c', byName: new Map([['c', { password: 'kept' }]]) })
    expect((await run(['list'])).calls).toEqual([['list', { ...defaults, password: 'kept' }]])
    process.env['GOMQ_PASSWORD_FILE'] = 'f'
    expect((await run(['list'])).calls).toEqual([['list', { ...defaults, passwordFile: 'f' }]])
    expect((await run(words('list --password p'))).calls).toEqual([['list', { ...defaults, password: 'p' }]])
    const both = { ...defaults, password: 'p', passwordFile: 'g' }
    expect((await run(words('list --password p --password-file g'))).calls).toEqual([['list', both]])
  })

  test('--no-clean-session means --clean-session 0, and overrides the environment', async () => {
    process.env['GOMQ_CLEAN_SESSION'] = '1'
    expect((await run(words('--no-clean-session list'))).calls).toEqual([
      ['list', { ...defaults, cleanSession: false }],
    ])
  })

  test('the error for a wrong value in the environment names its variable', async () => {
    process.env['GOMQ_QOS'] = '5'
    const { exitCode, stderr } = await run(['list'])
    expect(exitCode).toBe(64)
    expect(stderr).toContain("value '5' from env 'GOMQ_QOS' is invalid. Use 0, 1 or 2.")
  })
})

describe('context', () => {
  test('is added, used, shown and removed', async () => {
    const said = async (line: string) => Object.values(await runWhole(words(line))).join('|')
    expect(await said('context add prod -c a:1 --client-id me')).toMatch(/^0\|\|context 'prod' is stored/)
    expect(await said('context show prod')).toBe('0|connect\ta:1\nclient-id\tme\n|')
    expect(await said('-c b:1 context --replace add prod --quiet')).toBe('0||')
    expect(await said('context use prod')).toBe("0||context 'prod' is in use\n")
    expect(await said('context show')).toBe('0|connect\tb:1\n|')
    expect(await said('context use')).toBe('0||no context is in use\n')
    expect(await said('context rm prod')).toBe("0||context 'prod' is removed\n")
    expect(await said('context ls')).toBe('0||')
  })

  test('works even if the context in use is invalid, so that it can be corrected', async () => {
    writeContexts(contextFile(), { current: 'c', byName: new Map([['c', { qos: '9' }]]) })
    expect(await run(['list'])).toMatchObject({
      exitCode: 78,
      stderr: expect.stringMatching(/^gomqctl: context 'c' in .*: "qos" is not valid. Use 0, 1 or 2.\n$/),
    })
    expect((await runWhole(words('--json context list'))).stdout).toBe('{"name":"c","inUse":true,"connect":null}\n')
  })
})

const LOAD = { size: 100, producers: 1, topics: 1, window: 10_000, warmup: 0.1 }

test.each([
  ['bench pub', ['bench pub', { ...LOAD, rate: 0 }]],
  [
    'bench pub -n 10 --size 1KiB --producers 2',
    ['bench pub', { ...LOAD, rate: 0, messages: 10, size: 1024, producers: 2 }],
  ],
  ['--interval 1s bench pub --duration 2m', ['bench pub', { ...LOAD, rate: 0, interval: 1000, duration: 120_000 }]],
  ['bench e2e --consumers 3 --warmup 0', ['bench e2e', { ...LOAD, rate: 0, consumers: 3, warmup: 0 }]],
  ['bench latency --precise', ['bench latency', { ...LOAD, rate: 1000, consumers: 1, precise: true }]],
  ['bench sub --from earliest', ['bench sub', { from: 'earliest', consumers: 1, warmup: 0.1 }]],
  ['--apply log repair d', ['log repair', 'd', { apply: true }]],
  ['log backup d t --keep 7 --verify', ['log backup', 'd', 't', { keep: 7, verify: true }]],
  ['--from 3 log --to 9 dump d --values none', ['log dump', 'd', { from: 3, to: 9, values: 'none' }]],
])('%s is understood', async (line, call) => {
  expect((await run(words(line))).calls).toEqual([[...call, defaults]])
})

test.each(['pub --consumers 2', 'sub --size 10', 'pub --warmup 1', 'pub -n 0', 'nothing'])(
  'bench %s is refused',
  async (line) => {
    expect(await run(words(`bench ${line}`))).toMatchObject({ calls: [], exitCode: 64 })
  },
)

describe('help', () => {
  test.each(['help', '--help', '-h', '--qos 1 help'])('%s prints to stdout and ends with 0', async (line) => {
    const { exitCode, stdout, stderr, calls } = await run(words(line))
    expect({ exitCode, stderr, calls }).toEqual({ exitCode: 0, stderr: '', calls: [] })
    expect(stdout).toMatch(/^Usage: gomqctl \[options\] <command>/)
  })

  test.each(['help pub', 'pub --help', '--help pub', 'pub -h'])('%s prints the help of the command', async (line) => {
    const { exitCode, stdout } = await run(words(line))
    expect(exitCode).toBe(0)
    expect(stdout).toMatch(/^Usage: gomqctl pub/)
  })

  test.each(['pub', 'sub', 'list', 'topics', 'sessions', 'subscriptions', 'version'])(
    'the help of %s says where the options of every command are, and shows an example',
    async (name) => {
      const { stdout } = await run(['help', name])
      expect(stdout).toContain("Global options (--connect, --topic, --qos, --json, ...) are in 'gomqctl help'")
      expect(stdout).not.toContain('GOMQ_')
      expect(stdout).toMatch(/Examples?:\n {2}\S*.*gomqctl/)
    },
  )

  test('--help is short, and has the commands first', async () => {
    const { stdout } = await run(['--help'])
    expect(stdout).toMatch(/^Usage: .*\n\nTopics:\n {2}pub /)
    for (const command of buildProgram().commands)
      expect(stdout).toMatch(new RegExp(`^( |Other:.*) ${command.name()}\\b`, 'm'))
    expect(stdout.split('\n').length).toBeLessThan(46)
  })

  test('the help of the program has defaults and environment variables', async () => {
    const { stdout } = await run(['help'])
    expect(stdout).toContain('(default: 0, env: GOMQ_QOS)')
    expect(stdout.replaceAll(/\s+/g, ' ')).toContain('(default: 127.0.0.1:9000, env: GOMQ_CONNECT)')
  })

  test.each(['help log backup', 'log help backup', 'log backup --help', '--json help log backup'])(
    '%s is the help of a command of a command',
    async (line) => {
      expect(await run(words(line))).toMatchObject({
        exitCode: 0,
        stdout: expect.stringMatching(/^Usage: gomqctl log backup/),
      })
    },
  )

  test('no line of help is wider than a terminal of 100 columns', async () => {
    for (const name of ['', ...descendantsOf(buildProgram()).map(pathOf)])
      for (const line of (await run([...words(name), '--help'])).stdout.split('\n'))
        expect(line.length, line).toBeLessThanOrEqual(100)
  })
})

describe('wrong arguments', () => {
  test.each([
    ['', 'Usage: gomqctl'],
    ['pbu x', "unknown command 'pbu'\n(Did you mean pub?)"],
    ['lst', '(Did you mean one of list, ls?)'],
    ['nonsense', "unknown command 'nonsense'"],
    ['--topc A pub', "unknown option '--topc'\nDid you mean --topic?\n"],
    ['-t A pub x --usrename u', 'Did you mean --username?\n'],
    ['policy set a --count 5', "unknown option '--count'\nDid you mean --max-count?\nTry 'gomqctl help policy set'."],
    ['policy set a --max 5', 'Did you mean --max-age or --max-bytes or --max-count?\n'],
    ['policy set a --colour 5', "unknown option '--colour'\nTry"],
    ['-t A pub x --tls-ca a.pem', "unknown option '--tls-ca'\nUse --ca.\nTry"],
    ['list --tls-cert=a.pem', "unknown option '--tls-cert=a.pem'\nUse --cert.\n"],
    ['list --tls-key a.pem', 'Use --cert-key.\n'],
    ['list --key a.pem', 'Use --cert-key.\n'],
    ['-t A pub -m hello', 'A message needs no option: pub hello\n'],
    ['log verify --data-dir d', 'The directory needs no option: log verify gomq-data\n'],
    ['-c http://host:8000 list', "'http://host:8000' is for --http; use host:port"],
    ['-c mqtt://host:1883 list', "'mqtt://host:1883' is for programs that speak mqtt; use host:port"],
    ['-t A pub --qos 3 x', 'Use 0, 1 or 2.'],
    ['-t A pub --retain 2 x', 'Use 0 or 1.'],
    ['-t A pub x --key', "'-k, --key <key>' argument missing"],
    ['-t A pub -x', "If '-x' is a message, put it after --: pub -- -x"],
    ['-t A pub --ttl 0 x', 'at least 1ms'],
    ['-t A pub --count 0 x', 'Use a whole number from 1.'],
    ['-t A pub --interval often x', 'Use a number with a unit'],
    ['-t A/#/b sub', `is invalid. topic filter "A/#/b": '#' must be the whole last level`],
    ['--will-topic A/# list', 'holds a wildcard'],
    ['-t A sub --from yesterday', "Use 'new', 'earliest', an offset"],
    ['-t A sub --count 0', 'Use a whole number from 1.'],
    ['-t A sub --timeout soon', 'Use a number with a unit'],
    ['-t A sub --format xml', 'Allowed choices are text, raw, json, screen.'],
    ['sub A/#/b', 'must be the whole last level'],
    ['--keep-alive 65536 list', 'Use seconds, 0 to 65535.'],
    ['--session-expiry 50000d list', 'Use at most 49710d.'],
    ['--compression gzip list', 'Allowed choices are none, deflate.'],
    ['--will-qos 3 list', 'Use 0, 1 or 2.'],
    ['completion tcsh', 'Allowed choices are bash, zsh, fish.'],
    ['context', 'Usage: gomqctl context'],
    ['context ad', "unknown command 'ad'\n(Did you mean add?)"],
    ['context add', "missing required argument 'name'"],
    ['--connect nonsense:99999 list', "'nonsense:99999' is not an address; use host:port"],
    ['--http host:x topics', 'Use host:port, such as 127.0.0.1:8000.'],
    ['--from 3 list', "unknown option '--from'\n--from is an option of sub, work, groups set.\n"],
  ])("'gomqctl %s' ends with 64 and says: %s", async (line, text) => {
    const { calls, exitCode, stdout, stderr } = await run(words(line))
    expect({ calls, exitCode, stdout }).toEqual({ calls: [], exitCode: 64, stdout: '' })
    expect(stderr).toContain(text)
    if (!text.startsWith('Usage')) expect(stderr).toMatch(/^gomqctl: .*Try 'gomqctl help/s)
  })
})
