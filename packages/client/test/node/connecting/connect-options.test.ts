import { decodePlainCredentials, SESSION_UNTIL_EVICTED } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { type ConnectOptions, resolveConnectOptions } from '../../../src/node/connecting/connect-options.js'

test('every option has the default that its documentation states', () => {
  expect(resolveConnectOptions({})).toEqual({
    clientId: null,
    authMethod: null,
    authData: null,
    credentials: {},
    cleanSession: false,
    isAlwaysDurable: false,
    sessionExpirySec: 0,
    will: null,
    keepAliveSec: 10,
    connectTimeoutMs: 5000,
    waitForBrokerMs: 0,
    requestTimeoutMs: 10_000,
    publishTimeoutMs: 30_000,
    patientTimeoutMs: 30_000,
    bufferBytesMax: 8 * 1024 * 1024,
    keepsOrder: false,
    compression: 'none',
    reconnectMinMs: 100,
    reconnectMaxMs: 5000,
    hooks: [],
  })
})

test.each<ConnectOptions>([
  { keepAliveSec: 65_536 },
  { connectTimeoutMs: 0 },
  { bufferBytesMax: 0.5 },
  { compression: 'gzip' as never },
  { reconnect: { minMs: -1 } },
  { cleanSession: false },
  { password: 'p' },
  { username: '' },
  { username: 'a\0b' },
  { sessionExpirySec: -1 },
  { will: { topic: 't', value: 'x', delaySec: 0.5 } },
  { will: { topic: 't', value: 'x', ttlMs: 0 } },
  { will: { topic: 't', value: 'x', qos: 3 as never } },
])('%j is refused', (options) => {
  expect(() => resolveConnectOptions(options)).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }))
})

test('without a session expiry, a session is kept while there is capacity if the client has an id, and not at all if it is clean', () => {
  const expirySec = (options: ConnectOptions) => resolveConnectOptions(options).sessionExpirySec
  expect(expirySec({ clientId: 'c' })).toBe(SESSION_UNTIL_EVICTED)
  expect(expirySec({ clientId: 'c', cleanSession: false })).toBe(SESSION_UNTIL_EVICTED)
  expect(expirySec({ clientId: 'c', cleanSession: true })).toBe(0)
  expect(expirySec({ clientId: 'c', cleanSession: true, sessionExpirySec: 5 })).toBe(5)
})

test('a user name and a password are sent as PLAIN credentials, with an empty password if there is none', () => {
  const credentials = (options: ConnectOptions) => {
    const { authMethod, authData } = resolveConnectOptions(options)
    return [authMethod, decodePlainCredentials(authData!)]
  }
  expect(credentials({ username: 'ann', password: 'secret' })).toEqual([
    'PLAIN',
    { username: 'ann', password: 'secret' },
  ])
  expect(credentials({ username: 'ann' })).toEqual(['PLAIN', { username: 'ann', password: '' }])
})

test('a will is checked like a publish, and must fit into the first frame', () => {
  const resolving = (topic: string, value: unknown) => () => resolveConnectOptions({ will: { topic, value } })
  expect(resolving('a/#', 'x')).toThrow(expect.objectContaining({ code: 'INVALID_TOPIC' }))
  expect(resolving('a', undefined)).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }))
  expect(resolving('a', 'x'.repeat(61_000))).not.toThrow()
  expect(resolving('a', 'x'.repeat(62_000))).toThrow(expect.objectContaining({ code: 'MESSAGE_TOO_LARGE' }))
})

test('a program may reuse the bytes of its will', () => {
  const bytes = Uint8Array.of(1)
  const { will } = resolveConnectOptions({ will: { topic: 't', value: bytes } })
  bytes[0] = 2
  expect(will?.request.value).toEqual(Uint8Array.of(1))
})

test('undefined counts as left out, also for the compiler', () => {
  const allUndefined: { [Name in keyof ConnectOptions]?: undefined } = { tls: undefined, username: undefined }
  for (const options of [allUndefined, { tls: { ca: undefined }, reconnect: { minMs: undefined } }])
    expect(resolveConnectOptions(options)).toEqual(resolveConnectOptions({}))
})
