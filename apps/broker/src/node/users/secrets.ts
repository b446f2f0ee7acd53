import { createHash, pbkdf2, randomBytes, type ScryptOptions, scrypt, timingSafeEqual } from 'node:crypto'
import { promisify } from 'node:util'
import { OIDC_SECRET_PREFIX } from '@gomq/engine'
import { GomqError } from '@gomq/protocol'

/**
 * scrypt parameters for new passwords, as OWASP recommends. One hash takes 16 MiB and 0.2 s of one core. Each hash is
 * stored with its own parameters.
 */
const SCRYPT = { ln: 14, r: 8, p: 5 } as const
const SALT_BYTES = 16
const HASH_BYTES = 32
/** Random bytes of a generated password. It cannot be guessed, so a fast hash is enough. */
const SECRET_BYTES = 16
/** Prefix of every token, by which secret scanners find tokens in source code. */
const TOKEN_PREFIX = 'gomq_'
const TOKEN_BYTES = 24

const pbkdf2Of = promisify(pbkdf2)
const scryptOf = promisify<string, Uint8Array, number, ScryptOptions, Buffer>(scrypt)

/**
 * The stored hash of a password that a person has chosen:
 *
 *     scrypt$ln=14,r=8,p=5$<salt>$<hash>      in base64url
 */
export async function secretOfPassword(password: string): Promise<string> {
  const { ln, r, p } = SCRYPT
  const salt = randomBytes(SALT_BYTES)
  const hash = await hashOf(password, salt, HASH_BYTES, SCRYPT)
  return `scrypt$ln=${ln},r=${r},p=${p}$${salt.toString('base64url')}$${hash.toString('base64url')}`
}

/** Largest number of PBKDF2 rounds, which take about 50 ms. `mosquitto_passwd` uses 101 by default. */
const PBKDF2_ROUNDS_MAX = 50_000

/**
 * The part after the name in a line of a Mosquitto password file: SHA-512 of password and salt, or PBKDF2 with SHA-512.
 */
const MOSQUITTO_HASH = /^\$(?:6|7\$(\d{1,6}))\$([\w+/]+={0,2})\$([\w+/]{86}==)$/

/**
 * Turns a Mosquitto hash into a hash for storage. Mosquitto's hash is fast to brute-force, so it is hashed again, like
 * a password:
 *
 *     mosquitto$<rounds>$<salt>$scrypt$...      0 rounds: SHA-512 without PBKDF2
 *
 * @param hash  `$7$101$<salt>$<hash>` or `$6$<salt>$<hash>`, as written by `mosquitto_passwd`
 * @throws GomqError INVALID_ARGUMENT
 */
export async function secretOfMosquittoHash(hash: string): Promise<string> {
  const [, rounds = '0', salt = '', digest] = MOSQUITTO_HASH.exec(hash) ?? []
  if (digest === undefined || Number(rounds) > PBKDF2_ROUNDS_MAX)
    throw new GomqError(
      'INVALID_ARGUMENT',
      `the hash is not a mosquitto_passwd hash with at most ${PBKDF2_ROUNDS_MAX} rounds, such as $7$101$<salt>$<hash>`,
    )
  return `mosquitto$${Number(rounds)}$${salt}$${await secretOfPassword(digest)}`
}

/** The hash that Mosquitto's password file has for this password. */
async function mosquittoDigest(password: string, rounds: number, salt: Buffer): Promise<string> {
  if (rounds === 0) return createHash('sha512').update(password).update(salt).digest('base64')
  return (await pbkdf2Of(password, salt, rounds, 64, 'sha512')).toString('base64')
}

/** A generated password of 128 random bits. */
export function generatedPassword(): string {
  return randomBytes(SECRET_BYTES).toString('base64url')
}

/** The stored hash of a {@link generatedPassword}: `sha256$<hash>`. */
export function secretOfGenerated(password: string): string {
  return `sha256$${secretOfToken(password)}`
}

/** What is stored in place of a password for a person at an OpenID provider: `oidc$<hash>`. */
export function secretOfSubject(issuer: string, subject: string): string {
  return OIDC_SECRET_PREFIX + secretOfToken(JSON.stringify([issuer, subject]))
}

/** A new token of 192 random bits. */
export function generatedToken(): string {
  return TOKEN_PREFIX + randomBytes(TOKEN_BYTES).toString('base64url')
}

/** The stored hash of a token, by which it is found. */
export function secretOfToken(token: string): string {
  return createHash('sha256').update(token).digest('base64url')
}

/** Whether `secret` is the stored hash of this generated password. Takes microseconds. */
export function isGeneratedPassword(password: string, secret: string): boolean {
  return isSame(Buffer.from(secretOfGenerated(password)), Buffer.from(secret))
}

/**
 * Whether the password matches the hash. If `secret` is neither a scrypt nor a Mosquitto hash, returns false after the
 * same time, so that the timing reveals nothing.
 */
export async function isPassword(password: string, secret: string): Promise<boolean> {
  const [, rounds, digestSalt, ofDigest] = /^mosquitto\$(\d+)\$([^$]+)\$(.*)$/.exec(secret) ?? []
  if (ofDigest !== undefined)
    return isPassword(await mosquittoDigest(password, Number(rounds), Buffer.from(digestSalt!, 'base64')), ofDigest)
  const match = /^scrypt\$ln=(\d{1,2}),r=(\d{1,3}),p=(\d{1,3})\$([\w-]+)\$([\w-]+)$/.exec(secret)
  if (match === null) {
    await hashOf(password, randomBytes(SALT_BYTES), HASH_BYTES, SCRYPT)
    return false
  }
  const [ln, r, p] = match.slice(1, 4).map(Number) as [number, number, number]
  const [salt, hash] = match.slice(4).map((text) => Buffer.from(text, 'base64url')) as [Buffer, Buffer]
  return isSame(await hashOf(password, salt, hash.byteLength, { ln, r, p }), hash)
}

function hashOf(
  password: string,
  salt: Uint8Array,
  bytes: number,
  { ln, r, p }: { readonly ln: number; readonly r: number; readonly p: number },
): Promise<Buffer> {
  const cost = 2 ** ln
  return scryptOf(password, salt, bytes, { cost, blockSize: r, parallelization: p, maxmem: 256 * r * (cost + p) })
}

function isSame(a: Buffer, b: Buffer): boolean {
  return a.byteLength === b.byteLength && timingSafeEqual(a, b)
}
