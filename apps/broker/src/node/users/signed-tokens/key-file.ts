import { createPublicKey, createSecretKey, type KeyObject, type webcrypto } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { refuse } from '@gomq/api'
import { checkRole } from '@gomq/engine'
import { decodeFileText, editDistance, errorMessage, GomqError, parseJsonFile, shown } from '@gomq/protocol'
import { isObject } from '../users-file.js'

/** The key type and curve that each algorithm needs (RFC 7518, 3.1; RFC 8037, 3.1; RFC 9864). */
const ALGORITHMS: ReadonlyMap<unknown, { readonly kty: string; readonly crv?: string }> = new Map([
  ['HS256', { kty: 'oct' }],
  ['ES256', { kty: 'EC', crv: 'P-256' }],
  ['RS256', { kty: 'RSA' }],
  ['EdDSA', { kty: 'OKP', crv: 'Ed25519' }],
  ['Ed25519', { kty: 'OKP', crv: 'Ed25519' }],
])

/** A namespace is part of a topic level and of a user's name. */
const NAMESPACE = /^[\w.-]{0,32}$/

/** RFC 7518, 3.2 and 3.3. */
const SECRET_BYTES_MIN = 32
const MODULUS_BITS_MIN = 2048

/** The claim `aud` of every token. Keeps a token for another service from logging in (RFC 8725, 3.9). */
export const AUDIENCE = 'gomq'

/** The fields that GoMQ adds to a JWK. */
const OWN_FIELDS = ['role', 'issuer', 'namespace', 'audience']

/** These would be taken for checks or limits. */
const MISLEADING_FIELDS = ['aud', 'sub', 'exp', 'roles', 'publish', 'subscribe', 'deny']

/** A set of keys, or a secret, in place of the name of a file. */
const NO_FILE_NAME = /[{}]|^[\w+-]{32,}=*$/

const MAKE_SECRET = `make one with: node -p "crypto.randomBytes(${SECRET_BYTES_MIN}).toString('base64url')"`

/** A key that verifies tokens. It fixes their algorithm (RFC 8725, 3.1), their role and their issuer (3.8). */
export interface TokenKey {
  readonly kid: string | undefined
  readonly alg: string
  readonly role: string
  /** The claim `iss` of its tokens. Undefined: it is not checked. */
  readonly issuer: string | undefined
  /** Stands before `sub` in `%u`. Empty or undefined: nothing does, but only an empty one lets applications share. */
  readonly namespace: string | undefined
  readonly key: KeyObject
}

/**
 * Reads the file of `--jwt-keys`: a JWK Set (RFC 7517) in which each key for signatures also has a `role`.
 * @throws GomqError CONFIG_INVALID  names the key and the cure, and quotes no secret
 */
export async function readKeyFile(file: string): Promise<TokenKey[]> {
  try {
    const text = decodeFileText(await readFile(file))
    if (text.includes('-----BEGIN')) refuse('is in PEM; convert the public key to a JWK, and write { "keys": [ ... ] }')
    const content = parseJsonFile(text)
    const entries = isObject(content) ? content['keys'] : undefined
    if (!Array.isArray(entries) || !entries.every(isObject))
      return refuse('has no list of keys; write { "keys": [{ "kty": ..., "alg": ..., "role": ... }] }')
    const keys: TokenKey[] = []
    for (const [i, entry] of entries.entries()) {
      if (!isForVerifying(entry)) continue
      try {
        keys.push(distinct(keyOf(entry), keys))
      } catch (cause) {
        const { kid } = entry
        const which = typeof kid === 'string' ? `the key ${JSON.stringify(kid)}` : `key ${i + 1}`
        refuse(`cannot be used: ${which}: ${errorMessage(cause)}`)
      }
    }
    if (keys.length === 0 && entries.length > 0)
      refuse('has only keys whose "use" or "key_ops" forbids verifying; take a key that is for signatures')
    return keys
  } catch (cause) {
    const message = errorMessage(cause)
    if (!(cause instanceof GomqError) && NO_FILE_NAME.test(file))
      throw new GomqError('CONFIG_INVALID', '--jwt-keys takes the name of a file; write the keys into one')
    const reason =
      cause instanceof GomqError ? message : `cannot be read (${message}); name one that the broker may read`
    // Without its cause, because the error of `JSON.parse` quotes the file.
    throw new GomqError('CONFIG_INVALID', `--jwt-keys ${file} ${reason}`)
  }
}

/** Providers publish their keys for encryption in the same set, and a reader ignores them (RFC 7517, 5). */
function isForVerifying({ use = 'sig', key_ops: operations = ['verify'] }: Readonly<Record<string, unknown>>): boolean {
  return use === 'sig' && Array.isArray(operations) && operations.includes('verify')
}

function keyOf(jwk: Readonly<Record<string, unknown>>): TokenKey {
  const { kid, role, issuer, namespace, audience = AUDIENCE, kty, crv } = jwk
  // Some providers name no algorithm. Each key type has only one here.
  const alg = jwk['alg'] ?? [...ALGORITHMS].find(([, needs]) => needs.kty === kty)?.[0]
  for (const field of Object.keys(jwk)) if (!OWN_FIELDS.includes(field)) checkForeignField(field)
  if (audience !== AUDIENCE)
    refuse(`its "audience" cannot be chosen; remove it, and sign the tokens with aud: '${AUDIENCE}'`)
  if (kid !== undefined && typeof kid !== 'string') return refuse('its "kid" is not text; put it in quotes')
  if (typeof role !== 'string')
    return refuse('it has no "role"; name the role that its tokens get, as in "role": "page"')
  checkRole({ name: role, publish: [], subscribe: [], administer: [] })
  if (issuer !== undefined && (typeof issuer !== 'string' || issuer === ''))
    return refuse('its "issuer" must be the text that its tokens have in the claim iss')
  if (namespace !== undefined && (typeof namespace !== 'string' || !NAMESPACE.test(namespace)))
    return refuse('its "namespace" must be text of up to 32 letters, digits and _ . -')
  const needs = ALGORITHMS.get(alg)
  if (needs === undefined) return refuse(`its "alg" must be one of ${[...ALGORITHMS.keys()].join(', ')}`)
  if (kty !== needs.kty || crv !== needs.crv)
    refuse(`the algorithm ${alg} needs a key with ${JSON.stringify(needs).slice(1, -1)}; correct "alg", or the key`)
  if ('d' in jwk) refuse('it is a private key, which only the signer may have; give the public key')
  return {
    kid,
    alg: alg as string,
    role,
    issuer,
    namespace,
    key: kty === 'oct' ? secretOf(jwk['k']) : publicKeyOf(jwk),
  }
}

/** An unknown field is ignored (RFC 7517, 4), unless its author seems to expect a check from it. */
function checkForeignField(field: string): void {
  const letters = field.toLowerCase().replace(/[^a-z]/g, '')
  if (MISLEADING_FIELDS.includes(letters))
    refuse(`${shown(field)} has no effect in a key; remove it, and limit tokens by their role`)
  const meant =
    letters === 'iss' ? 'issuer' : OWN_FIELDS.find((own) => letters.startsWith(own) || editDistance(letters, own) <= 1)
  if (meant !== undefined) refuse(`${shown(field)} has no effect in a key; name the field "${meant}"`)
}

function secretOf(text: unknown): KeyObject {
  // Plain base64 means the same bytes.
  if (typeof text !== 'string' || !/^[\w+/-]+={0,2}$/.test(text))
    return refuse(`its "k" must hold the secret in base64url; ${MAKE_SECRET}`)
  const bytes = Buffer.from(text, 'base64url')
  if (bytes.byteLength < SECRET_BYTES_MIN)
    refuse(`its secret has ${bytes.byteLength} bytes, and under ${SECRET_BYTES_MIN} can be guessed; ${MAKE_SECRET}`)
  return createSecretKey(bytes)
}

function publicKeyOf(jwk: webcrypto.JsonWebKey): KeyObject {
  let key: KeyObject
  try {
    key = createPublicKey({ key: jwk, format: 'jwk' })
  } catch {
    return refuse('it is not a whole public key; export it again as a JWK')
  }
  const { modulusLength = MODULUS_BITS_MIN } = key.asymmetricKeyDetails!
  if (modulusLength < MODULUS_BITS_MIN)
    refuse(`it has ${modulusLength} bits; make one with ${MODULUS_BITS_MIN} or more`)
  return key
}

function distinct(added: TokenKey, earlier: readonly TokenKey[]): TokenKey {
  if (earlier.some(({ kid }) => kid === added.kid))
    refuse(`an earlier key has ${added.kid === undefined ? 'no "kid" either' : 'the same "kid"'}; give each its own`)
  for (const other of earlier) {
    const sharesNames = (other.namespace ?? '') === (added.namespace ?? '')
    if ((other.role !== added.role || !sharesNames) && other.key.equals(added.key))
      refuse('another role or namespace has the same key, so that its signer could choose either; make a key for each')
    const isIntended = other.namespace !== undefined && added.namespace !== undefined
    if (sharesNames && !isIntended && (other.role !== added.role || other.issuer !== added.issuer))
      refuse(
        'an earlier key has another role or issuer, and equal subjects of both would get the same %u; give one a "namespace", or both "namespace": "" if a sub is the same person for both',
      )
  }
  return added
}
