import { InvalidArgumentError } from 'commander'
import { describe, expect, test } from 'vitest'
import { descendantsOf } from '../../src/program/command-tree.js'
import {
  NO_HTTP,
  oneTopic,
  parseAddresses,
  parseCount,
  parseDurationMs,
  parseFlag,
  parseFrom,
  parseHeader,
  parseHttpAddress,
  parseKeepAlive,
  parseQos,
  parseSessionExpiry,
  parseSizeBytes,
  parseTopicFilter,
  parseTopicName,
  parseTtlMs,
  withoutScheme,
} from '../../src/program/options.js'
import { buildProgram } from '../../src/program/program.js'

const NOW_MS = Date.UTC(2026, 5, 1)
const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS

interface Case {
  readonly option: string
  parse(text: string): unknown
  readonly accepted: readonly (readonly [text: string, value: unknown])[]
  /** Texts that are refused, grouped by error message. */
  readonly refused: Readonly<Record<string, readonly string[]>>
}

const CASES: readonly Case[] = [
  {
    option: '--connect',
    parse: parseAddresses,
    accepted: [
      ['127.0.0.1:9000', ['gomq://127.0.0.1:9000']],
      ['localhost', ['gomq://localhost:9000']],
      ['a:1,b:2 , c', ['gomq://a:1', 'gomq://b:2', 'gomq://c:9000']],
      ['[::1]:9100', ['gomq://[::1]:9100']],
      ['[::1]', ['gomq://[::1]:9000']],
      ['gomq://host:1', ['gomq://host:1']],
      ['gomqs://host/', ['gomqs://host:9000']],
      ['my-host.example.org:65535', ['gomq://my-host.example.org:65535']],
    ],
    refused: {
      'use host:port, such as 127.0.0.1:9000': [
        ...[
          '',
          ',',
          'a,',
          '9000',
          ':9000',
          'a:0',
          'a:65536',
          'a:b',
          'http://a:1',
          'a b',
          'user@host:1',
          '::1',
          'a:1/x',
        ],
      ],
    },
  },
  {
    option: '--http',
    parse: parseHttpAddress,
    accepted: [
      ['127.0.0.1:8000', 'http://127.0.0.1:8000'],
      ['localhost', 'http://localhost:8000'],
      ['[::1]', 'http://[::1]:8000'],
      ['http://broker:81/', 'http://broker:81'],
      ['https://broker', 'https://broker:443'],
      // Settings of a broker that has no HTTP address, or one that is not known before it starts.
      ...['off', 'OFF', '127.0.0.1:0', '[::1]:0'].map((text) => [text, NO_HTTP] as const),
    ],
    refused: {
      'Use host:port, such as 127.0.0.1:8000.': [
        ...['', '8000', ':8000', 'a:65536', 'gomq://a:1', 'a b', 'user@a:1', 'a:1/x', 'a?x', '::1'],
      ],
    },
  },
  {
    option: '--qos',
    parse: parseQos,
    accepted: [0, 1, 2].map((qos) => [`${qos}`, qos]),
    refused: { 'Use 0, 1 or 2': ['3', '', 'one', '01', '1.0'] },
  },
  {
    option: '--retain',
    parse: parseFlag,
    accepted: [
      ['0', false],
      ['1', true],
      ['false', false],
      ['true', true],
    ],
    refused: { 'Use 0 or 1': ['2', '', 'yes'] },
  },
  {
    option: '--count',
    parse: parseCount,
    accepted: [
      ['1', 1],
      ['100000', 100_000],
    ],
    refused: { 'whole number from 1': ['0', '-1', '1.5', '', '1e3', ' 1', '9999999999999999'] },
  },
  {
    option: '--timeout',
    parse: parseDurationMs,
    accepted: [
      ['500ms', 500],
      ['10s', 10_000],
      ['1.5m', 90_000],
      ['1 s', 1000],
      ['1h30m', 1.5 * HOUR_MS],
      ['10s', 10_000],
      ['0.5s', 500],
      ['0', 0],
      ['596h', 596 * HOUR_MS],
    ],
    refused: {
      'Use a number with a unit': ['', 'soon', '-1s', 's', '1e3', '1h1h', '1m2h', '5 fortnights'],
      // Too long for a timer, which would fire at once.
      '596h': ['597h'],
    },
  },
  {
    option: '--keep-alive',
    parse: parseKeepAlive,
    accepted: [0, 30, 65_535].map((seconds) => [`${seconds}`, seconds]),
    refused: { 'Use seconds, 0 to 65535.': ['', '-1', '65536', '1.5', '30s'] },
  },
  {
    option: '--session-expiry',
    parse: parseSessionExpiry,
    accepted: [
      ['0', 0],
      ['3600s', 3600],
      ['90m', 5400],
      ['7d', 604_800],
      ['4294967295s', 0xffff_ffff],
    ],
    refused: {
      'Use a number with a unit': ['', 'soon'],
      'at most 49710d': ['4294967296s'],
      'whole seconds': ['500ms'],
    },
  },
  {
    option: '--ttl',
    parse: parseTtlMs,
    accepted: [
      ['1ms', 1],
      ['1.5s', 1500],
      ['7s', 7000],
      ['2 days', 2 * DAY_MS],
      ['597h', 597 * HOUR_MS],
      ['36500d', 36_500 * DAY_MS],
    ],
    refused: {
      'at least 1ms': ['0'],
      'whole milliseconds': ['0.5ms'],
      'at most 36500d': ['36501d'],
      'Use a number with a unit': ['soon', '1e3'],
      'without commas': ['10,000ms'],
    },
  },
  {
    option: '--from',
    parse: (text) => parseFrom(text, undefined, NOW_MS),
    accepted: [
      ['new', 'new'],
      ['earliest', 'earliest'],
      ['0', { offset: 0 }],
      ['42', { offset: 42 }],
      ['2026-01-31T12:00:00Z', { time: Date.UTC(2026, 0, 31, 12) }],
      ['2026-01-31', { time: new Date(2026, 0, 31).getTime() }],
      ['1h', { time: NOW_MS - HOUR_MS }],
      ['2d ago', { time: NOW_MS - 2 * DAY_MS }],
      ['-90m', { time: NOW_MS - 1.5 * HOUR_MS }],
      ['2026-01-31 12:00:00.250+01:00', { time: Date.UTC(2026, 0, 31, 11, 0, 0, 250) }],
    ],
    refused: {
      "Use 'new', 'earliest'": [
        ...['yesterday', '', '-1', '1.5', 'May 5', '2026-13-01', '1960-01-01T00:00:00Z', '99999999999999999999'],
      ],
      'There is no such date or time.': ['2026-02-30'],
    },
  },
  {
    option: '--max-bytes',
    parse: parseSizeBytes,
    accepted: [
      ['1000', 1000],
      ['500MiB', 500 * 1024 ** 2],
      ['1.5 gib', 1.5 * 1024 ** 3],
    ],
    refused: {
      'Use 10MiB, or bytes; MB can count in 1000s or in 1024s.': ['10MB'],
      'Use 1GiB': ['1g'],
      'Use a size with a unit': ['0', '1.5', ''],
      'without commas': ['10,000', '1,5GiB'],
    },
  },
  {
    option: '--header',
    parse: (text) => Object.entries(parseHeader(text)),
    accepted: [
      ['a=', [['a', '']]],
      ['b=x=y', [['b', 'x=y']]],
      ['__proto__=x', [['__proto__', 'x']]],
    ],
    refused: { 'Use name=value': ['a', '=b', ''] },
  },
  {
    option: '--topic',
    parse: (text) => parseTopicFilter(text),
    accepted: [['a/#', ['a/#']]],
    refused: { "'#' must be the whole last level, as in 'a/#'": ['a/#/b'], empty: [''] },
  },
  {
    option: '--will-topic',
    parse: parseTopicName,
    accepted: [['a/b', 'a/b']],
    refused: { wildcard: ['a/#'] },
  },
]

describe.each(CASES)('$option', ({ parse, accepted, refused }) => {
  test.each(accepted)('%s is %j', (text, value) => {
    expect(parse(text)).toEqual(value)
  })

  const refusals = Object.entries(refused).flatMap(([said, texts]) => texts.map((text) => [text, said] as const))
  test.each(refusals)("'%s' is refused, and the error says: %s", (text, said) => {
    expect(() => parse(text)).toThrow(InvalidArgumentError)
    expect(() => parse(text)).toThrow(said)
  })
})

test('repeated headers and topics are collected in the order in which they are given', () => {
  expect({ ...parseHeader('b=2', parseHeader('a=1')) }).toEqual({ a: '1', b: '2' })
  expect(parseTopicFilter('b/#', parseTopicFilter('a'))).toEqual(['a', 'b/#'])
})

test('an address is shown in the form that people write', () => {
  expect([withoutScheme('gomq://a:1'), withoutScheme('gomqs://a:1')]).toEqual(['a:1', 'gomqs://a:1'])
})

test.each([
  [[], '--topic or GOMQ_TOPIC'],
  [['a', 'b'], '2 are given'],
  [['a/#'], 'a wildcard'],
])('a command for one topic refuses %j, and the error tells what to do', (topic, said) => {
  expect(oneTopic({ topic: ['a'] })).toBe('a')
  expect(() => oneTopic({ topic })).toThrow(
    expect.objectContaining({ code: 'INVALID_ARGUMENT', message: expect.stringContaining(said) }),
  )
})

test('each option that takes a duration refuses a number without a unit', () => {
  const program = buildProgram()
  const refusing: string[] = []
  for (const { parseArg, long } of [program, ...descendantsOf(program)].flatMap(({ options }) => options)) {
    const parsed = (text: string) => {
      try {
        return parseArg?.(text, undefined)
      } catch {
        return undefined
      }
    }
    if (typeof parsed('7s') !== 'number') continue
    expect(parsed('7'), long).toBeUndefined()
    refusing.push(long!)
  }
  expect(refusing).toEqual(expect.arrayContaining(['--keep-acked', '--max-age', '--ttl', '--every', '--timeout']))
})
