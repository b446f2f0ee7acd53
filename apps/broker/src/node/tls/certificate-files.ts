import type { X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { isDeepStrictEqual } from 'node:util'
import { GomqError, type TlsCredentials } from '@gomq/protocol'
import { clearInterval, parseCertificates, setInterval, tlsCredentials } from '@gomq/protocol/node'
import type { BrokerLog } from '../../broker-log.js'

/** Interval between checks of the files. */
const CHECK_INTERVAL_MS = 10_000

/** How long before a certificate expires the warnings begin, and the interval between them. */
const WARN_BEFORE_MS: number = 14 * 86_400_000
const WARN_INTERVAL_MS = 86_400_000

/** PEM files that belong together. Changed files are used without a restart. */
export class CertificateFiles<Loaded extends TlsCredentials = TlsCredentials> {
  readonly #group: 'tls' | 'etcd'
  readonly #read: () => Promise<Loaded>
  readonly #log: BrokerLog
  readonly #listeners: (() => void)[] = []
  #timer: NodeJS.Timeout | undefined
  #current: Loaded
  /** Why the files could not be used at the last check. Each problem is logged only once. */
  #problem: string | undefined
  #warnedMs = Number.NEGATIVE_INFINITY

  /** @param group  prefix of their options */
  constructor(group: 'tls' | 'etcd', loaded: Loaded, read: () => Promise<Loaded>, log: BrokerLog) {
    this.#group = group
    this.#current = loaded
    this.#read = read
    this.#log = log
    this.#warnOfEnd()
  }

  /** The content of the files. It is the same object until they change. */
  get current(): Loaded {
    return this.#current
  }

  /** The earliest expiry in the broker's certificate chain, ms since 1970; infinite if the files hold only a CA. */
  get endMs(): number {
    return Math.min(...parseCertificates(this.#current.cert ?? '').map(({ validTo }) => Date.parse(validTo)))
  }

  /** Calls `listener` when there are new certificates. Open connections keep the old ones. */
  onRenewed(listener: () => void): void {
    this.#listeners.push(listener)
  }

  /** Checks the files every 10 seconds, until {@link close}. */
  watch(): void {
    this.#timer = setInterval(() => void this.renew(), CHECK_INTERVAL_MS).unref()
  }

  /**
   * Reloads the files if they have changed. If they do not match each other, for example because only one has been
   * copied so far, the old certificates stay in use.
   */
  async renew(): Promise<void> {
    try {
      const loaded = await this.#read()
      this.#problem = undefined
      if (!isDeepStrictEqual(loaded, this.#current)) {
        this.#current = loaded
        for (const listener of this.#listeners) listener()
        this.#log.info({ use: this.#group, validTo: new Date(this.endMs).toJSON() }, 'new certificates are in use')
        this.#warnedMs = Number.NEGATIVE_INFINITY
      }
    } catch (error) {
      const reason = (error as Error).message
      if (reason !== this.#problem)
        this.#log.warn({ reason }, 'the certificates have changed and cannot be used; those from before stay in use')
      this.#problem = reason
    }
    this.#warnOfEnd()
  }

  close(): void {
    clearInterval(this.#timer)
  }

  #warnOfEnd(): void {
    const [nowMs, { endMs }] = [Date.now(), this]
    if (endMs - nowMs > WARN_BEFORE_MS || nowMs - this.#warnedMs < WARN_INTERVAL_MS) return
    this.#warnedMs = nowMs
    const effect = this.#group === 'etcd' ? 'etcd refuses it' : 'clients refuse it'
    const what = endMs < nowMs ? `has expired: ${effect}` : 'expires soon'
    this.#log.warn(
      { validTo: new Date(endMs).toJSON() },
      `the certificate of --${this.#group}-cert ${what}; put a new one in its place`,
    )
  }
}

/**
 * Reads PEM files.
 * @param group  prefix of their options: `tls` for `--tls-ca`, `--tls-cert` and `--tls-key`
 * @throws GomqError CONFIG_INVALID  names the file and what is wrong with it
 */
export async function readCredentials(
  { cert, key, ca }: { readonly [Name in 'cert' | 'key' | 'ca']?: string | undefined },
  group: 'tls' | 'cluster' | 'etcd',
): Promise<TlsCredentials> {
  const source = async (name: string, path: string | undefined) => {
    const flag = `${group}-${name}`
    return path === undefined ? undefined : { name: `--${flag} ${path}`, content: await contentOf(flag, path) }
  }
  const own = await source('cert', cert)
  const ownKey = (await source('key', key)) ?? (own && { ...own, name: `${own.name}, without --${group}-key,` })
  const sources = { ca: await source('ca', ca), cert: own, key: ownKey }
  let credentials: TlsCredentials
  try {
    credentials = tlsCredentials(sources)
  } catch (cause) {
    throw new GomqError('CONFIG_INVALID', (cause as Error).message, { cause })
  }
  // For incoming connections, Node.js trusts an intermediate CA only together with its root, and so does the etcd
  // library. The cluster's CA needs no root, because Node.js does not require one for outgoing connections.
  if (credentials.ca !== undefined && group !== 'cluster') checkHasRoot(sources.ca!.name, credentials.ca)
  return credentials
}

/**
 * Checks that there is a root certificate, because without one every client would be refused.
 * @throws GomqError CONFIG_INVALID
 */
function checkHasRoot(name: string, ca: string): void {
  const authorities = parseCertificates(ca)
  if (authorities.some(({ issuer, subject }) => issuer === subject)) return
  const [{ subject, issuer }] = authorities as [X509Certificate]
  const onOneLine = (text: string) => text.replaceAll('\n', ', ')
  throw new GomqError(
    'CONFIG_INVALID',
    `${name} holds the intermediate authority ${onOneLine(subject)} without the one that signed it; add the certificate of ${onOneLine(issuer)} to the file`,
  )
}

async function contentOf(flag: string, path: string): Promise<Uint8Array> {
  try {
    return await readFile(path)
  } catch (cause) {
    throw new GomqError(
      'CONFIG_INVALID',
      `--${flag} ${path} cannot be read (${(cause as Error).message}); name a file that the broker may read`,
      { cause },
    )
  }
}
