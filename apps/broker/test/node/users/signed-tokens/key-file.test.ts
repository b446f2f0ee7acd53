import { generateKeyPairSync, randomBytes } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { expect, test, vi } from 'vitest'
import { silentLog } from '../../../../src/broker-log.js'
import { checkFiles } from '../../../../src/node/configuration/check-files.js'
import { readKeyFile } from '../../../../src/node/users/signed-tokens/key-file.js'
import { configurationOf, temporaryDirectory } from '../../../harness/broker-process.js'

const SECRET = Buffer.concat([Buffer.of(0xfb, 0xff, 0xfe), randomBytes(29)])
const KEY = { kty: 'oct', alg: 'HS256', k: SECRET.toString('base64url'), role: 'page' }
const PAIR = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const PUBLIC = { ...PAIR.publicKey.export({ format: 'jwk' }), alg: 'ES256', role: 'page' }
const SHORT_RSA = generateKeyPairSync('rsa', { modulusLength: 1024 }).publicKey.export({ format: 'jwk' })

async function fileWith(content: unknown): Promise<string> {
  const file = join(await temporaryDirectory(), 'keys.json')
  const isRaw = typeof content === 'string' || Buffer.isBuffer(content)
  await writeFile(file, isRaw ? content : JSON.stringify(Array.isArray(content) ? { keys: content } : content))
  return file
}

test('the file can be read as any editor saves it, and a secret may be in plain base64', async () => {
  const text = JSON.stringify({ keys: [{ ...KEY, k: SECRET.toString('base64') }] }, null, 2).replaceAll('\n', '\r\n')
  for (const bytes of [Buffer.from(`\ufeff${text}`), Buffer.from(`\ufeff${text}`, 'utf16le')]) {
    const [only] = await readKeyFile(await fileWith(bytes))
    expect(only!.key.export()).toEqual(SECRET)
  }
})

test("a key may have its provider's own fields, and the audience that every token has", async () => {
  const fields = ['x5t', 'x5u', 'ext', 'iat', 'nbf', 'status', 'created', 'cloud_instance_name', 'issued_at', 'name']
  const key = { ...KEY, ...Object.fromEntries(fields.map((field) => [field, 'a'])), audience: 'gomq' }
  expect(await readKeyFile(await fileWith([key]))).toHaveLength(1)
})

test('one role may have the same key under two ids, and a file may have no key', async () => {
  expect(await readKeyFile(await fileWith([KEY, { ...KEY, kid: 'a', use: 'sig' }]))).toHaveLength(2)
  expect(await readKeyFile(await fileWith([]))).toEqual([])
})

test("Keycloak's keys for encryption are ignored, with or without a role", async () => {
  const forEncryption = { ...SHORT_RSA, kid: 'enc', alg: 'RSA-OAEP', use: 'enc', x5c: ['MIIC'], 'x5t#S256': 'abc' }
  const ignored = [forEncryption, { ...forEncryption, role: 'page' }, { ...KEY, key_ops: ['wrapKey'] }]
  const keys = await readKeyFile(await fileWith([...ignored, { ...PUBLIC, kid: 'sig', use: 'sig', x5c: ['MIIC'] }]))
  expect(keys).toMatchObject([{ kid: 'sig' }])
})

test('a key without an algorithm has that of its type', async () => {
  const keys = [KEY, PUBLIC].map((key, i) => ({ ...key, kid: `${i}`, alg: undefined }))
  expect(await readKeyFile(await fileWith(keys))).toMatchObject([{ alg: 'HS256' }, { alg: 'ES256' }])
})

test.for<[object, object]>([
  [{ issuer: 'a' }, { issuer: 'a' }],
  [{}, { namespace: '' }],
  [{}, { role: 'staff', namespace: 'staff' }],
  [{ namespace: 'a' }, { issuer: 'b', namespace: 'b' }],
  [{ namespace: 'a' }, { issuer: 'b', namespace: 'a' }],
  [{ namespace: '' }, { role: 'staff', namespace: '' }],
])('two keys are one application, or state their namespaces: %j and %j', async ([one, other]) => {
  const keys = [
    { ...KEY, ...one },
    { ...PUBLIC, kid: 'b', ...other },
  ]
  expect(await readKeyFile(await fileWith(keys))).toHaveLength(2)
})

const SECOND = { ...PUBLIC, kid: 'b' }
const SAME_NAMES = /the key "b": an earlier key has another role or issuer, .* give one a "namespace"/

test.for<[unknown, RegExp]>([
  [`{ "keys": [{ "k": ${KEY.k} }] }`, /is not valid JSON in line 1/],
  [PAIR.publicKey.export({ format: 'pem', type: 'spki' }), /is in PEM; convert/],
  [KEY, /has no list of keys; write/],
  [[KEY.k], /has no list of keys; write/],
  [[KEY, { ...KEY, kid: 7 }], /key 2: its "kid" is not text/],
  [[{ ...KEY, kid: 'web', role: undefined }], /the key "web": it has no "role"; name/],
  [[{ ...KEY, role: 'a:b' }], /key 1: "a:b" cannot be the name of a role/],
  [[{ ...KEY, role: 'monitor' }], /key 1: the role monitor is built in/],
  [[{ ...KEY, alg: 'none' }], /key 1: its "alg" must be one of HS256, ES256, RS256, EdDSA/],
  [[{ ...KEY, alg: 'RS256' }], /RS256 needs a key with "kty":"RSA"/],
  [[{ ...PUBLIC, alg: 'HS256' }], /HS256 needs a key with "kty":"oct"/],
  [[{ ...PUBLIC, crv: 'P-384' }], /ES256 needs a key with "kty":"EC","crv":"P-256"/],
  [[{ ...PUBLIC, use: 'enc' }], /forbids verifying/],
  [[{ ...KEY, key_ops: ['encrypt'] }], /forbids verifying/],
  [[{ ...KEY, aud: 'shop' }], /"aud" has no effect in a key; remove it/],
  [[{ ...PUBLIC, y: undefined }], /not a whole public key/],
  [[{ ...PUBLIC, ...PAIR.privateKey.export({ format: 'jwk' }) }], /is a private key/],
  [[{ ...SHORT_RSA, alg: 'RS256', role: 'page' }], /has 1024 bits; make one with 2048/],
  [[{ ...KEY, k: `${KEY.k} and more words` }], /its "k" must hold the secret in base64url; make one with: node/],
  [[{ ...KEY, k: `${KEY.k}!` }], /its "k" must hold the secret/],
  [[{ ...KEY, k: SECRET.subarray(1).toString('base64url') }], /its secret has 31 bytes/],
  [[KEY, PUBLIC], /key 2: an earlier key has no "kid" either/],
  [[KEY, PUBLIC].map((key) => ({ ...key, kid: 'a' })), /an earlier key has the same "kid"/],
  [[KEY, { ...KEY, kid: 'b', role: 'staff' }], /the key "b": another role or namespace has the same key/],
  [[KEY, { ...KEY, kid: 'b', namespace: 'staff' }], /another role or namespace has the same key/],
  [[KEY, { ...SECOND, role: 'staff' }], SAME_NAMES],
  [[KEY, { ...SECOND, issuer: 'b' }], SAME_NAMES],
  [
    [
      { ...KEY, issuer: 'a' },
      { ...SECOND, issuer: 'b' },
    ],
    SAME_NAMES,
  ],
  [[KEY, { ...SECOND, role: 'staff', namespace: '' }], SAME_NAMES],
  [
    [
      { ...KEY, namespace: '' },
      { ...SECOND, role: 'staff' },
    ],
    SAME_NAMES,
  ],
  [[{ ...KEY, iss: 'a' }], /"iss" has no effect in a key; name the field "issuer"/],
  ...['Issuer', 'isuser', 'issuer ', 'issuer_url', 'ISS'].map((field): [unknown, RegExp] => [
    [{ ...KEY, [field]: 'a' }],
    /has no effect in a key; name the field "issuer"/,
  ]),
  [[{ ...KEY, name_space: 'a' }], /"name_space" has no effect in a key; name the field "namespace"/],
  [[{ ...KEY, Deny: ['a'] }], /"Deny" has no effect in a key; remove it/],
  [[{ ...KEY, audience: 'shop' }], /its "audience" cannot be chosen/],
  [[{ ...KEY, Audiences: ['shop'] }], /"Audiences" has no effect in a key/],
  ...['', ['a'], null].map((issuer): [unknown, RegExp] => [[{ ...KEY, issuer }], /its "issuer" must be the text/]),
  ...['a:b', 'a/b', '+', '%c', 'a'.repeat(33), 7].map((namespace): [unknown, RegExp] => [
    [{ ...KEY, namespace }],
    /its "namespace" must be text/,
  ]),
])('a wrong file is refused with its cure and without a secret, also by --check: %#', async ([content, message]) => {
  const file = await fileWith(content)
  const error = await checkFiles(configurationOf('data', ['--jwt-keys', file]), silentLog).catch((thrown) => thrown)
  expect(error).toMatchObject({ code: 'CONFIG_INVALID', message: expect.stringMatching(message) })
  expect(error.message).toContain(`--jwt-keys ${file} `)
  expect(inspect(error)).not.toContain(KEY.k.slice(0, 8))
})

test('keys in place of the name of their file are not printed', async () => {
  for (const given of [JSON.stringify({ keys: [KEY] }), KEY.k])
    await expect(readKeyFile(given)).rejects.toThrow(/^--jwt-keys takes the name of a file; write the keys into one$/)
})

test('--check warns of a role that the file of users lacks', async () => {
  const files = ['--jwt-keys', await fileWith([KEY, { ...PUBLIC, kid: 'a', role: 'pages', namespace: 'a' }])]
  const warn = vi.fn()
  for (const more of [[], ['--users-file', await fileWith({ roles: [{ name: 'page' }] })]])
    await checkFiles(configurationOf('data', [...files, ...more]), { ...silentLog, warn })
  expect(warn.mock.calls).toEqual([[{ roles: ['pages'] }, expect.stringContaining('--jwt-keys')]])
})

test('a missing file is named', async () => {
  await expect(readKeyFile(join(await temporaryDirectory(), 'none.json'))).rejects.toThrow(/none.json cannot be read/)
})
