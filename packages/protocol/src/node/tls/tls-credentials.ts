import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import { GomqError } from '../../errors.js'
import { decodeDamagedText } from '../../text/file-text.js'
import type { TlsCredentials } from '../../wire/tls-credentials.js'

/** A file with certificates or a key. */
export interface PemSource {
  /** Its name in error messages, such as `--tls-cert broker.pem`. */
  readonly name: string
  /** Text or bytes in PEM, as saved by any editor. */
  readonly content: string | Uint8Array
}

/** Certificates and key of one end of a TLS connection. */
export interface TlsSources {
  /** The CA certificates against which the peer's certificate is checked; by default those of Node.js. */
  readonly ca?: PemSource | undefined
  /** This end's certificate and its intermediate certificates, in any order. */
  readonly cert?: PemSource | undefined
  /** The private key of this end's certificate; by default it is read from the file of `cert`. */
  readonly key?: PemSource | undefined
}

interface PemBlock {
  readonly label: string
  readonly text: string
}

const BLOCK = /^[^\S\n]*["']?-----BEGIN ([A-Z0-9 ]+)-----([\s\S]*?)\s-----END \1-----/gm

/**
 * Reads certificates and a key, and checks that they are complete and belong together. Text around them, Windows line
 * ends and a byte order mark are ignored.
 *
 * @throws GomqError INVALID_ARGUMENT  the message names the file, what it contains, and what to do
 */
export function tlsCredentials({ ca, cert, key }: TlsSources): TlsCredentials {
  if (cert === undefined && key !== undefined) return refuse(`${key.name} is given without the certificate of that key`)
  return {
    ...(ca !== undefined && { ca: join(certificatesIn(ca)) }),
    ...(cert !== undefined && identity(cert, key ?? cert)),
  }
}

/**
 * Parses the certificates in a PEM text, in order.
 * @throws Error  a certificate is damaged
 */
export function parseCertificates(text: string): X509Certificate[] {
  return blocksOf(text)
    .filter(isCertificate)
    .map((block) => new X509Certificate(block.text))
}

function identity(cert: PemSource, key: PemSource): { readonly cert: string; readonly key: string } {
  const chain = certificatesIn(cert)
  const { text, object } = keyIn(key)
  const own = chain.find((block) => new X509Certificate(block.text).checkPrivateKey(object))
  if (own === undefined)
    return refuse(
      `the key in ${key.name} is not that of the certificate in ${cert.name} (${new X509Certificate(chain[0]!.text).subject.replaceAll('\n', ', ')}); give the two that were made together`,
    )
  return { cert: join([own, ...chain.filter((block) => block !== own)]), key: text }
}

function certificatesIn(source: PemSource): PemBlock[] {
  const blocks = pemIn(source)
  const certificates = blocks.filter(isCertificate)
  if (certificates.length === 0)
    return refuse(
      `${source.name} holds no certificate, but ${nounOf(blocks[0]!)}; ${/REQUEST/.test(blocks[0]!.label) ? 'have it signed, and use the signed certificate' : 'were two files swapped?'}`,
    )
  certificates.forEach(({ text }, i) => {
    try {
      new X509Certificate(text)
    } catch (cause) {
      refuse(`certificate ${i + 1} in ${source.name} is damaged; copy the file again`, cause)
    }
  })
  return certificates
}

function keyIn(source: PemSource): { readonly text: string; readonly object: KeyObject } {
  const blocks = pemIn(source)
  const block = blocks.find(({ label }) => label.endsWith('PRIVATE KEY'))
  if (block === undefined)
    return refuse(`${source.name} holds no private key, but ${nounOf(blocks[0]!)}; name the file with the key`)
  if (block.label.startsWith('ENCRYPTED') || /^Proc-Type:.*ENCRYPTED/m.test(block.text))
    return refuse(
      `the key in ${source.name} is encrypted, and GoMQ cannot ask for its passphrase; write it without one with "openssl pkey -in <file> -out <new file>", and keep the new file private`,
    )
  try {
    return { text: block.text, object: createPrivateKey(block.text) }
  } catch (cause) {
    return refuse(`the key in ${source.name} is damaged; copy the file again`, cause)
  }
}

function pemIn({ name, content }: PemSource): PemBlock[] {
  const bytes = typeof content === 'string' ? undefined : content
  // Binary DER begins with a SEQUENCE (0x30). Its second byte is 0x80 or more, because its length is above 127 bytes
  // or, in the PKCS #12 files of some programs, indefinite.
  if (bytes?.[0] === 0x30 && bytes[1]! >= 0x80) return refuse(`${name} is binary: ${adviceOnBinary(bytes)}`)
  // PEM is ASCII, so the text around it may be in any code page.
  const blocks = blocksOf(typeof content === 'string' ? content : decodeDamagedText(content))
  if (blocks.length > 0) return blocks
  // The caller may have passed a file name, because other libraries accept one.
  if (typeof content === 'string' && /^[^\r\n]+\.\w+$/.test(content))
    return refuse(`${name} is the name of a file; read the file, and give what it holds`)
  return refuse(
    `${name} holds nothing in PEM; it should have a line such as "-----BEGIN CERTIFICATE-----", in UTF-8 or in UTF-16 with a byte order mark`,
  )
}

/** Says what a binary file contains, and which command converts it to PEM. */
function adviceOnBinary(bytes: Uint8Array): string {
  const write = (command: string) => `write it as PEM with "openssl ${command} -in <file> -out <new file>"`
  const isReadBy = (read: () => unknown) => {
    try {
      read()
      return true
    } catch {
      return false
    }
  }
  if (isReadBy(() => new X509Certificate(bytes))) return `a certificate in DER; ${write('x509 -inform der')}`
  const isKey = (['pkcs8', 'pkcs1', 'sec1'] as const).some((type) =>
    isReadBy(() => createPrivateKey({ key: Buffer.from(bytes), format: 'der', type })),
  )
  if (isKey) return `a key in DER; ${write('pkey -inform der')}`
  return `it may be PKCS #12 (.p12, .pfx), which holds certificate and key; ${write('pkcs12 -nodes')}, and keep the new file private`
}

/**
 * Finds the PEM blocks of a text. In environment variables and JSON files, line breaks may have become `\n` or spaces.
 */
function blocksOf(text: string): PemBlock[] {
  const lines = text
    .replace(/^\ufeff/, '')
    .replace(/\\r|\r(?=\n)/g, '')
    .replace(/\\n|\r/g, '\n')
    .replace(/(-----END [A-Z0-9 ]+-----)[^\S\n]+/g, '$1\n')
  return [...lines.matchAll(BLOCK)].map(([, label = '', body = '']) => ({
    label,
    text: `-----BEGIN ${label}-----\n${wrapped(body)}\n-----END ${label}-----`,
  }))
}

/** Base64 in lines of 64 characters, as RFC 7468 requires. The headers of an encrypted key stay as they are. */
function wrapped(body: string): string {
  return body.includes(': ') ? body.trim() : (body.replace(/\s+/g, '').match(/.{1,64}/g) ?? []).join('\n')
}

function isCertificate({ label }: PemBlock): boolean {
  return /^(X509 |TRUSTED )?CERTIFICATE$/.test(label)
}

function nounOf({ label }: PemBlock): string {
  return `"${label}"`
}

function join(blocks: readonly PemBlock[]): string {
  return blocks.map(({ text }) => `${text}\n`).join('')
}

function refuse(message: string, cause?: unknown): never {
  throw new GomqError('INVALID_ARGUMENT', message, { cause })
}
