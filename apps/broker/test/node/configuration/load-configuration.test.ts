import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { LIMIT_KEYS, TABLES, type TableName, tableLimitsOf } from '@gomq/engine'
import { decodeFileText, FEATURE_LEVEL_MAX, GomqError } from '@gomq/protocol'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { parseCommandLine } from '../../../src/node/configuration/command-line.js'
import type { Configuration } from '../../../src/node/configuration/configuration.js'
import { loadConfiguration } from '../../../src/node/configuration/load-configuration.js'
import { flagOf, OPTION_KEYS, OPTIONS } from '../../../src/node/configuration/option-table.js'
import { sharedPorts } from '../../../src/node/configuration/shared-ports.js'
import { temporaryDirectory } from '../../harness/broker-process.js'

interface Sources {
  args?: string[]
  environment?: Record<string, string>
  file?: string
}

function load({ args = [], environment = {}, file }: Sources): Configuration {
  const commandLine = parseCommandLine(file === undefined ? args : ['--config', 'gomq.toml', ...args], '1.2.3')
  if (commandLine.kind !== 'run') throw new Error('the command line asks for a text')
  return loadConfiguration(commandLine, { environment, readFile: () => file ?? '' }).configuration
}

function refusal(sources: Sources): string {
  try {
    load(sources)
  } catch (error) {
    if (error instanceof GomqError && error.code === 'CONFIG_INVALID') return error.message
    throw error
  }
  throw new Error('nothing was refused')
}

describe('configuration', () => {
  test('has the valid defaults of the option table', () => {
    expect(load({})).toMatchObject({
      dataDir: './gomq-data',
      tcp: { host: '127.0.0.1', port: 9000 },
      http: { host: '127.0.0.1', port: 8000 },
      messageBytesMax: 4 * 1024 * 1024,
      retainedTopicsMax: 1_000_000,
      jobOutputBytesMax: 32 * 1024 * 1024,
      subscriptionsPerClientMax: 10_000,
      dedupeIdsMax: 10_000_000,
      featureLevelMax: FEATURE_LEVEL_MAX,
      segmentBytes: 128 * 1024 * 1024,
      connectionsMax: 10_000,
      logLevel: 'info',
      insecure: false,
      requireLogin: false,
      httpHosts: [],
    })
  })

  test('takes a flag before the environment, the environment before the file, and the file before the default', () => {
    const file = 'node-id = "file"\ndata-dir = "file"\nlog-level = "warn"'
    const environment = { GOMQ_NODE_ID: 'environment', GOMQ_DATA_DIR: 'environment' }
    expect(load({ file, environment, args: ['--data-dir', 'flag'] })).toMatchObject({
      dataDir: 'flag',
      nodeId: 'environment',
      logLevel: 'warn',
      connectionsMax: 10_000,
    })
  })

  test('can be in a file that the environment names', () => {
    const commandLine = parseCommandLine([], '1.2.3')
    if (commandLine.kind !== 'run') throw new Error('unexpected')
    const { configuration } = loadConfiguration(commandLine, {
      environment: { GOMQ_CONFIG: '/etc/gomq.toml' },
      readFile: (path) => `node-id = "${path}"`,
    })
    expect(configuration.nodeId).toBe('/etc/gomq.toml')
  })

  test('has times in milliseconds or with a unit', () => {
    expect(load({ args: ['--shutdown-timeout-ms', '1500'] }).shutdownTimeoutMs).toBe(1500)
    expect(load({ args: ['--shutdown-timeout-ms', '1m30s'] }).shutdownTimeoutMs).toBe(90_000)
    for (const wrong of ['1h', '10,000'])
      expect(refusal({ args: ['--shutdown-timeout-ms', wrong] })).toContain('or a time from 0 to 10m')
  })

  test('has sizes in bytes or with B, KiB, MiB or GiB, and refuses decimal units', () => {
    expect(load({ args: ['--message-bytes-max', '16MiB'] }).messageBytesMax).toBe(16 * 1024 * 1024)
    expect(load({ args: ['--message-bytes-max', '100'] }).messageBytesMax).toBe(100)
    expect(load({ file: 'message-bytes-max = 65_536' }).messageBytesMax).toBe(65_536)
    expect(load({ environment: { GOMQ_SEGMENT_BYTES: '1 gib' } }).segmentBytes).toBe(1024 ** 3)
    for (const text of ['16MB', '16m', '16 kb'])
      expect(refusal({ args: ['--message-bytes-max', text] })).toContain('can count in 1000s or in 1024s')
    expect(refusal({ args: ['--message-bytes-max', '65MiB'] })).toContain('write a size from 1B to 64MiB')
  })

  test('has addresses as host:port, with IPv6 in brackets, and port 0 is allowed', () => {
    expect(load({ args: ['--tcp', '[::1]:0'] }).tcp).toEqual({ host: '::1', port: 0 })
    expect(load({ args: ['--http', 'off'] }).http).toBeUndefined()
    for (const bad of ['9000', ':9000', 'localhost', '::1:9000', '127.0.0.1:65536', '[nope]:1', 'a b:1', '']) {
      expect(refusal({ args: ['--tcp', bad] })).toContain('write host:port')
    }
  })

  test('accepts the address of HTTP in the form of gomqctl, in the same variable', () => {
    const http = (text: string) => load({ environment: { GOMQ_HTTP: text } }).http
    for (const text of ['http://127.0.0.1:8000', 'http://127.0.0.1:8000/', '127.0.0.1', 'http://127.0.0.1'])
      expect(http(text), text).toEqual({ host: '127.0.0.1', port: 8000 })
    expect(http('[::1]')).toEqual({ host: '::1', port: 8000 })
    expect(http('OFF')).toBeUndefined()
    for (const bad of ['https://127.0.0.1:8000', '8000', '::1', 'http://127.0.0.1/v1', 'http://'])
      expect(refusal({ args: ['--http', bad] }), bad).toContain('write host:port')
  })

  test('accepts a level in upper case', () => {
    expect(load({ environment: { GOMQ_LOG_LEVEL: 'WARN' } }).logLevel).toBe('warn')
    expect(load({ file: 'log-level = "Error"' }).logLevel).toBe('error')
  })

  test('treats an empty variable as missing, unless the option accepts an empty value', () => {
    const environment = { GOMQ_TCP: '', GOMQ_LOG_LEVEL: '', GOMQ_CONFIG: '', GOMQ_ETCD: '' }
    expect(load({ environment })).toMatchObject({ tcp: { port: 9000 }, logLevel: 'info', etcd: [] })
    expect(load({ file: 'etcd = "http://127.0.0.1:2379"', environment }).etcd).toEqual([])
  })

  test('refuses unknown options, and reports unknown variables and a file without options', () => {
    expect(refusal({ args: ['--no-such-option', '1'] })).toContain('--no-such-option')
    expect(refusal({ args: ['stray'] })).toContain("'gomq --help-all'")
    for (const name of ['segment_bytes', 'segmentBytes', '--segment-bytes', 'Segment-Bytes', 'GOMQ_SEGMENT_BYTES'])
      expect(refusal({ file: `${name} = 1` })).toContain(
        `'${name}' (file gomq.toml) is not an option; write segment-bytes`,
      )
    expect(refusal({ file: '__proto__ = 1' })).toContain('is not an option')
    const commandLine = parseCommandLine([], '1.2.3')
    if (commandLine.kind !== 'run') throw new Error('unexpected')
    const environment = { GOMQ_SERVICE_HOST: 'a', GOMQ_CONNECT: 'b1:9000', PATH: '/bin', GOMQ_CONFIG: 'gomq.toml' }
    const loaded = loadConfiguration(commandLine, { environment, readFile: () => '# nothing yet\n' })
    expect(loaded).toMatchObject({ unknownVariables: ['GOMQ_SERVICE_HOST'], emptyFile: 'gomq.toml' })
    expect(refusal({ environment: { GOMQ_USER_FILE: 'a' } })).toContain('is not an option; write GOMQ_USERS_FILE')
  })

  test('refuses a password in the environment, which would protect nothing', () => {
    const sources = { environment: { GOMQ_ADMIN_PASSWORD: 'a long password' }, readFile: () => '' }
    const commandLine = { kind: 'run', configFile: undefined, values: new Map() } as const
    expect(() => loadConfiguration(commandLine, sources)).toThrow('GOMQ_ADMIN_PASSWORD_FILE')
  })

  test.each([
    ['--ca', '--tls-ca'],
    ['--cert=a.pem', '--tls-cert'],
    ['--cert-key', '--tls-key'],
    ['--key', '--tls-key'],
  ])("%s of gomqctl is refused with the broker's %s", (option, meant) => {
    expect(refusal({ args: [option, 'a.pem'] })).toBe(`unknown option '${option}'; the broker's option is ${meant}`)
  })

  test("replaces a '~' that the shell has left by the home directory", async () => {
    const home = await temporaryDirectory()
    onTestFinished(() => void vi.unstubAllEnvs())
    vi.stubEnv('HOME', home)
    expect(load({ args: ['--data-dir=~/Büro Daten'] }).dataDir).toBe(join(home, 'Büro Daten'))
    expect(load({ file: 'tls-cert = "~/broker.pem"\ntls-key = "a~/b"' })).toMatchObject({
      tlsCert: join(home, 'broker.pem'),
      tlsKey: 'a~/b',
    })
  })

  test('ignores spaces, Windows line ends and quotation marks around a value', () => {
    const environment = {
      GOMQ_CONFIG: 'gomq.toml\r',
      GOMQ_DATA_DIR: '/srv/gomq\r',
      GOMQ_TCP: '"127.0.0.1:9001"',
      GOMQ_CONNECTIONS_MAX: ' 5 ',
      GOMQ_HTTP: 'off\r',
      GOMQ_LOG_LEVEL: '\r',
      GOMQ_ETCD_PASSWORD: ' pass word\r',
    }
    const file = 'node-id = " b1 "\nready-file = "“/run/gomq”"\nmessage-bytes-max = " 1KiB"\ninsecure = "true "'
    expect(load({ environment, file })).toMatchObject({
      dataDir: '/srv/gomq',
      tcp: { host: '127.0.0.1', port: 9001 },
      connectionsMax: 5,
      http: undefined,
      logLevel: 'info',
      etcdPassword: ' pass word',
      nodeId: 'b1',
      readyFile: '/run/gomq',
      messageBytesMax: 1024,
      insecure: true,
    })
  })

  test('keeps using a directory that an older release has created under the unchanged text', async () => {
    const directory = await temporaryDirectory()
    const dataDir = () => load({ environment: { GOMQ_DATA_DIR: `${directory}/data\r` } }).dataDir
    expect(dataDir()).toBe(`${directory}/data`)
    mkdirSync(`${directory}/data\r`)
    expect(dataDir()).toBe(`${directory}/data\r`)
  })

  test('refuses a path with backslashes that TOML treats as escapes, and says what to write', () => {
    expect(refusal({ file: 'data-dir = "C:\\temp\\new"' })).toContain('holds a control character')
    expect(refusal({ file: 'data-dir = "C:\\data"' })).toContain("data-dir = 'C:\\data'")
    expect(load({ file: "data-dir = 'C:\\temp\\new'" }).dataDir).toBe('C:\\temp\\new')
  })

  test('accepts several words to turn off an address, and refuses words that only turn it on', () => {
    for (const off of ['false', '"none"', '"no"', '"Off"'])
      expect(load({ file: `http = ${off}\nmqtt = ${off}` }), off).toMatchObject({ http: undefined, mqtt: undefined })
    for (const on of ['true', '"on"', '"yes"']) {
      expect(refusal({ file: `http = ${on}` }), on).toContain("write host:port, as in '127.0.0.1:9000'")
      expect(refusal({ file: `mqtt = ${on}` }), on).toContain("'auto' or 'off'")
    }
  })

  test('names curly quotation marks, colons and tables in the file', () => {
    expect(refusal({ file: 'insecure = false\nlog-level = “info”' })).toContain('not other quotation marks')
    expect(refusal({ file: 'node-id\u00a0= "b1"' })).toContain('no-break space')
    expect(load({ file: 'node-id = "b1"\rinsecure = true\r' })).toMatchObject({ nodeId: 'b1', insecure: true })
    for (const line of ['log-level: info', 'log-level info'])
      expect(refusal({ file: line }), line).toContain('write = between an option and its value')
    expect(refusal({ file: '[gomq]\nlog-level = "info"' })).toContain('leave out [gomq]')
    expect(refusal({ file: 'log.level = "info"' })).toContain('options do not belong in a table')
  })

  test('reads the same cluster secret however its file was saved', async () => {
    const directory = await temporaryDirectory()
    const file = join(directory, 'secret')
    const secretIn = (content: string | Buffer) => {
      writeFileSync(file, content)
      return load({ args: ['--cluster-secret', `@${file}`] }).clusterSecret
    }
    for (const clean of ['s3 cret', 's3 cret\n', 's3 cret\r\n']) expect(secretIn(clean)).toBe('s3 cret')
    expect(secretIn('s3 cret\n\n')).toBe('s3 cret')
    expect(secretIn('\ufeffs3 cret')).toBe('s3 cret')
    expect(secretIn(Buffer.from('\ufeffs3 cret\r\n', 'utf16le'))).toBe('s3 cret')
    expect(secretIn('two\r\nlines\r\n')).toBe('two\nlines')
    expect(secretIn(Buffer.of(0xff, 0, 1, 2, 10))).toBe('\ufffd\x00\x01\x02')
    expect(load({ environment: { GOMQ_CLUSTER_SECRET: 's3\r' } }).clusterSecret).toBe('s3')
  })

  test('refuses to hold the log at a feature level that this version does not write', () => {
    expect(load({ args: ['--feature-level-max', '11'] }).featureLevelMax).toBe(11)
    expect(refusal({ args: ['--feature-level-max', '10'] })).toMatch(/is too low: .* before 0\.11\.0 cannot read/)
  })

  test('names each wrong value and where it came from, all at once', () => {
    const message = refusal({ file: 'connections-max = 0', environment: { GOMQ_LOG_LEVEL: 'loud' } })
    expect(message).toContain('connections-max = 0 (file gomq.toml) is not an integer from 1 to 1000000')
    expect(message).toContain('log-level = "loud" (environment variable GOMQ_LOG_LEVEL) is not one of trace, debug')
  })

  test('never repeats a secret in an error', () => {
    const refusals = [
      refusal({ file: 'node-id = "b1"\ncluster-secret = s3cret' }),
      refusal({ args: ['--etcd', 'http://root:s3cret@127.0.0.1:2379'] }),
    ]
    for (const message of refusals) expect(message).not.toContain('s3cret')
  })

  test('refuses a missing file and one that is not TOML', () => {
    expect(refusal({ file: 'node-id = b1' })).toContain('; text needs quotation marks')
    expect(refusal({ file: 'cluster-secret = s3cret' })).toMatch(
      /is not valid TOML in line 1, column \d+: [^\n]+"info"$/,
    )
    const commandLine = parseCommandLine(['--config', 'missing.toml'], '1.2.3')
    if (commandLine.kind !== 'run') throw new Error('unexpected')
    const readFile = (): string => {
      throw new Error('ENOENT')
    }
    expect(() => loadConfiguration(commandLine, { environment: {}, readFile })).toThrow('missing.toml cannot be read')
    const readLatin1 = () => decodeFileText(Buffer.from('node-id = "Zürich"', 'latin1'))
    expect(() => loadConfiguration(commandLine, { environment: {}, readFile: readLatin1 })).toThrow(
      'the configuration file missing.toml is not UTF-8 in line 1',
    )
  })

  test('is described by --help, with the default and the variable of every option', () => {
    const help = parseCommandLine(['--help'], '1.2.3')
    if (help.kind !== 'print') throw new Error('--help prints nothing')
    expect(help.text).not.toMatch(/.{81}|Other options/)
    const text = help.text.replaceAll(/\s+/g, ' ')
    for (const key of OPTION_KEYS) {
      const { fallback = 'none' } = OPTIONS[key]
      const flag = flagOf(key)
      expect(text).toContain(`--${flag}`)
      expect(text).toContain(`(default: ${fallback}) [GOMQ_${flag.toUpperCase().replaceAll('-', '_')}]`)
    }
    expect(parseCommandLine(['--version'], '1.2.3')).toEqual({ kind: 'print', text: 'gomq 1.2.3\n' })
  })

  test('without etcd makes a single broker, and with it a cluster with defaults, where other addresses can be advertised', () => {
    expect(load({}).etcd).toEqual([])
    const args = ['--etcd', 'http://127.0.0.1:2379, http://127.0.0.1:2479/', '--advertise-tcp', 'b1.example:9000']
    expect(load({ args })).toMatchObject({
      etcd: ['http://127.0.0.1:2379', 'http://127.0.0.1:2479'],
      cluster: 'gomq',
      replicas: 3,
      replication: { host: '127.0.0.1', port: 9100 },
      leaseMs: 5_000,
      replicaLagMs: 3_000,
      advertiseTcp: { host: 'b1.example', port: 9000 },
      advertiseHttp: undefined,
    })
  })

  test('accepts the position for --recover-at in the form that an error shows', () => {
    const word = (text: string) => load({ args: ['--recover-at', text] }).recoverAt
    expect([word('51200@7'), word('0'), load({}).recoverAt]).toEqual([{ end: 51_200, epoch: 7 }, { end: 0 }, undefined])
    expect(word('2000000000000000@1003001002')).toEqual({ end: 2e15, epoch: 1_003_001_002 })
    for (const text of ['x', '-1@2', '1@', '1@2@3'])
      expect(refusal({ args: ['--recover-at', text] }), text).toContain("as in '51200@7'")
  })

  test('refuses a cluster without the ports, the secret and the name that other brokers need', () => {
    const etcd = ['--etcd', 'http://127.0.0.1:2379']
    expect(refusal({ args: [...etcd, '--tcp', '127.0.0.1:0'] })).toContain('--advertise-tcp')
    expect(load({ args: [...etcd, '--tcp', '127.0.0.1:0', '--advertise-tcp', '127.0.0.1:9000'] }).tcp.port).toBe(0)
    expect(refusal({ args: [...etcd, '--replication', '0.0.0.0:9100'] })).toContain('--cluster-secret')
    const { clusterSecret } = load({ args: [...etcd, '--replication', '0.0.0.0:9100', '--cluster-secret', 's3'] })
    expect(clusterSecret).toBe('s3')
    expect(refusal({ args: [...etcd, '--node-id', 'a b'] })).toContain('--node-id')
    expect(refusal({ args: ['--etcd', '127.0.0.1:2379'] })).toContain('not a list of URLs')
    expect(refusal({ args: ['--cluster', 'a/b'] })).toContain('not a name')
  })

  test('accepts a password file for etcd that was saved on Windows', async () => {
    const directory = await temporaryDirectory()
    const file = join(directory, 'etcd password.txt')
    writeFileSync(file, Buffer.from('\ufeffpass word\r\n', 'utf16le'))
    expect(load({ args: ['--etcd-password', `@${file}`] }).etcdPassword).toBe('pass word')
    writeFileSync(file, '')
    expect(refusal({ args: ['--etcd-password', `@${file}`] })).toContain('names a file that holds no password')
  })

  test('never shows a cluster secret that it refuses', () => {
    const message = refusal({ args: ['--cluster-secret', '@/nowhere/secret'] })
    expect(message).toContain('cluster-secret = ... (command line) cannot be read')
  })
})

test('with TLS fewer connections fit into the memory, as the page on sizing says, unless an option allows more', () => {
  const page = readFileSync(new URL('../../../../../docs/operating/sizing.md', import.meta.url), 'utf8')
  const withMemory = (mib: number, ...more: string[]) => load({ args: ['--memory-bytes', `${mib * 2 ** 20}`, ...more] })
  const tls = ['--tls-cert', 'cert.pem', '--tls-key', 'key.pem']
  for (const key of ['connectionsMax', 'httpConnectionsMax'] as const) {
    const counts = [256, 512, 2048].map((mib) => withMemory(mib, ...tls)[key])
    expect(page).toContain(`--${flagOf(key)}\` | ${counts.map((count) => count.toLocaleString('en-US')).join(' | ')} |`)
    expect(counts[0]).toBeLessThan(withMemory(256)[key])
    expect(withMemory(256, ...tls, `--${flagOf(key)}`, '5000')[key]).toBe(5000)
  }
})

test.each(Object.keys(TABLES) as TableName[])('the option that a refusal names sets the limit of %s', (table) => {
  expect(tableLimitsOf(load({ args: [TABLES[table].option, '77'] }))[LIMIT_KEYS[table]]).toBe(77)
})

describe('single sign-on', () => {
  const file = `oidc-issuer = "https://login.example"
    oidc-client-id = "gomq"
    oidc-roles = ["cn=sre,ou=teams=operator"]`

  test('splits a pair at its last =, and keeps the commas of a list in the file', () => {
    expect(load({ file }).oidcRoles).toEqual([{ group: 'cn=sre,ou=teams', role: 'operator' }])
  })

  test.each([
    ['oidc-client-id', ''],
    ...['', 'sre', 'sre=', '=operator'].map((pair) => ['oidc-roles', pair]),
    ['oidc-issuer', 'login.example'],
    ['oidc-issuer', 'http://login.example'],
    ['oidc-issuer', 'https://login.example?realm=staff'],
    ['oidc-issuer', 'https://login.example/.well-known/openid-configuration'],
    ['oidc-scopes', 'email'],
  ])('refuses --%s %j', (flag, value) => {
    expect(refusal({ file, args: [`--${flag}`, value!] })).toContain(flag)
  })

  test('treats the client secret as a secret', () => {
    expect(refusal({ file, args: ['--oidc-client-secret', '@missing'] })).toContain('oidc-client-secret = ... ')
  })
})

test('--oidc-roles takes a JSON list, whose groups may have commas', () => {
  const groupsOf = (text: string) => load({ args: ['--oidc-roles', text] }).oidcRoles.map(({ group }) => group)
  expect(['["cn=a,ou=b=monitor"]', '[eu] a=monitor,b=monitor'].map(groupsOf)).toEqual([['cn=a,ou=b'], ['[eu] a', 'b']])
})

test.each(['u:secret@proxy:3128', 'http://u:secret%@proxy'])(
  'the proxy %s is refused without its password',
  (proxy) => {
    expect(() => load({ args: ['--oidc-proxy', proxy] })).toThrow(/^(?!.*secret).*not the URL of a proxy/)
  },
)

test.each([
  ['127.0.0.1:7', '127.0.0.1:7', 1],
  ['127.0.0.1:7', '0.0.0.0:7', 1],
  ['[::]:7', '127.0.0.1:7', 1],
  ['127.0.0.1:7', '127.0.0.2:7', 0],
  ['127.0.0.1:0', '127.0.0.1:0', 0],
])('--tcp %s and --http %s get %i warnings', (tcp, http, count) => {
  expect(sharedPorts(load({ args: ['--tcp', tcp, '--http', http, '--replication', tcp] }))).toHaveLength(count)
})

test('on a terminal the help has one screen with valid examples, and --help-all has the rest', () => {
  const help = parseCommandLine(['--help'], '1', true)
  const lines = help.kind === 'print' ? help.text.split('\n') : []
  expect(lines.length).toBeLessThan(24)
  const examples = lines.filter((line) => line.startsWith('  gomq ')).map((line) => line.split(' ').slice(3))
  expect(examples.map((args) => load({ args }).tcp.port)).toEqual([9000, 9000, 9000])
  expect(parseCommandLine(['--help-all'], '1', true)).toEqual(parseCommandLine(['--help'], '1'))
})
