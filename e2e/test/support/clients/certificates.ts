import { generateKeyPairSync, type KeyObject, randomBytes, sign } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { isIPv4, isIPv6 } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** The contents of a certificate to issue. */
export interface CertificateRequest {
  /** Days from now at which its validity begins and ends; -1 and 1 by default. */
  readonly fromDays?: number
  readonly untilDays?: number
  /** Host names and IP addresses; those of the loopback interface by default. */
  readonly hosts?: readonly string[]
  /** Limits the certificate to servers, or to clients. */
  readonly purpose?: 'serverAuth' | 'clientAuth'
}

/** Paths of a certificate and its key, in PEM. */
export interface CertificateFiles {
  readonly cert: string
  readonly key: string
}

const DAY_MS = 86_400_000
const PURPOSES = { serverAuth: '1.3.6.1.5.5.7.3.1', clientAuth: '1.3.6.1.5.5.7.3.2' }

/** A CA that signs certificates. Its files are in a temporary directory, which {@link dispose} removes. */
export class CertificateAuthority implements Disposable {
  readonly directory: string = mkdtempSync(join(tmpdir(), 'gomq-ca-'))
  /** Path of the CA certificate. */
  readonly ca: string = join(this.directory, 'ca.pem')
  readonly #name: string
  readonly #key: KeyObject

  /** @param signer  the parent CA, which makes this an intermediate CA */
  constructor(name = 'Test CA', signer?: CertificateAuthority) {
    const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    this.#name = name
    this.#key = privateKey
    writeFileSync(
      this.ca,
      (signer ?? this).#signed(name, publicKey, {}, [extension('2.5.29.19', sequence(TRUE), true)]),
    )
  }

  /** Signs a certificate for a new key. A second call with the same name replaces both files. */
  issue(name: string, request: CertificateRequest = {}): CertificateFiles {
    const { hosts = ['localhost', '127.0.0.1', '::1'], purpose } = request
    const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    const extensions = [
      ...(hosts.length > 0 ? [extension('2.5.29.17', sequence(...hosts.map(hostName)))] : []),
      ...(purpose === undefined ? [] : [extension('2.5.29.37', sequence(objectId(PURPOSES[purpose])))]),
    ]
    const files = { cert: join(this.directory, `${name}.pem`), key: join(this.directory, `${name}.key`) }
    writeFileSync(files.key, privateKey.export({ type: 'pkcs8', format: 'pem' }))
    writeFileSync(files.cert, this.#signed(name, publicKey, request, extensions))
    return files
  }

  [Symbol.dispose](): void {
    rmSync(this.directory, { recursive: true, force: true })
  }

  /** Signs a version 3 certificate (RFC 5280, 4.1), and returns it in PEM. */
  #signed(name: string, key: KeyObject, request: CertificateRequest, extensions: readonly Buffer[]): string {
    const { fromDays = -1, untilDays = 1 } = request
    const algorithm = sequence(objectId('1.2.840.10045.4.3.2'))
    const content = sequence(
      der(0xa0, der(0x02, Buffer.of(2))),
      der(0x02, Buffer.concat([Buffer.of(1), randomBytes(8)])),
      algorithm,
      commonName(this.#name),
      sequence(utcTime(fromDays), utcTime(untilDays)),
      commonName(name),
      key.export({ type: 'spki', format: 'der' }),
      ...(extensions.length > 0 ? [der(0xa3, sequence(...extensions))] : []),
    )
    const signature = sign('sha256', content, this.#key)
    const certificate = sequence(content, algorithm, der(0x03, Buffer.of(0), signature))
    const lines = certificate.toString('base64').replace(/.{64}(?=.)/g, '$&\n')
    return `-----BEGIN CERTIFICATE-----\n${lines}\n-----END CERTIFICATE-----\n`
  }
}

/** The text of a file. */
export function pem(file: string): string {
  return readFileSync(file, 'utf8')
}

const TRUE = der(0x01, Buffer.of(0xff))

/** Encodes a value in DER: tag, length, content. */
function der(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts)
  const { length } = content
  const lengthBytes = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff]
  return Buffer.concat([Buffer.of(tag, ...lengthBytes), content])
}

function sequence(...parts: readonly Buffer[]): Buffer {
  return der(0x30, ...parts)
}

function objectId(text: string): Buffer {
  const [first = 0, second = 0, ...others] = text.split('.').map(Number)
  const bytes = others.flatMap((value) => {
    const digits = [value & 0x7f]
    for (let rest = value >> 7; rest > 0; rest >>= 7) digits.unshift((rest & 0x7f) | 0x80)
    return digits
  })
  return der(0x06, Buffer.of(first * 40 + second, ...bytes))
}

function commonName(name: string): Buffer {
  return sequence(der(0x31, sequence(objectId('2.5.4.3'), der(0x0c, Buffer.from(name)))))
}

function utcTime(days: number): Buffer {
  const digits = new Date(Date.now() + days * DAY_MS).toISOString().replace(/[-:T]|\.\d+/g, '')
  return der(0x17, Buffer.from(digits.slice(2)))
}

function extension(id: string, value: Buffer, isCritical = false): Buffer {
  return sequence(objectId(id), ...(isCritical ? [TRUE] : []), der(0x04, value))
}

function hostName(host: string): Buffer {
  if (isIPv4(host)) return der(0x87, Buffer.from(host.split('.').map(Number)))
  if (!isIPv6(host)) return der(0x82, Buffer.from(host))
  const [head = '', tail] = host.split('::')
  const groups = (part: string) => (part === '' ? [] : part.split(':').map((group) => Number.parseInt(group, 16)))
  const [front, back] = [groups(head), groups(tail ?? '')]
  const all = [...front, ...Array<number>(8 - front.length - back.length).fill(0), ...back]
  return der(0x87, Buffer.from(all.flatMap((group) => [group >> 8, group & 0xff])))
}
