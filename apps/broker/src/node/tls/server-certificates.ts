import type { X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { rootCertificates } from 'node:tls'
import { GomqError, type TlsCredentials } from '@gomq/protocol'
import { parseCertificates, tlsCredentials } from '@gomq/protocol/node'
import { clearInterval, setInterval } from '@gomq/protocol/node/internal'
import type { BrokerLog } from '../../broker-log.js'
import type { Configuration } from '../configuration/configuration.js'

/** Interval between checks of the files. */
const LOOK_INTERVAL_MS = 10_000

/** How long before a certificate expires the warnings begin, and the interval between them. */
const WARN_BEFORE_MS: number = 14 * 86_400_000
const WARN_INTERVAL_MS = 86_400_000

/** Paths of PEM files. */
export interface CertificatePaths {
  /** The certificate of the broker, with the intermediate certificates. */
  readonly cert: string
  /** Its key; undefined: the key is in the same file. */
  readonly key: string | undefined
  /** CA certificates for verifying clients; undefined: clients need no certificate. */
  readonly ca: string | undefined
  /** CA certificates for verifying other brokers; undefined: see {@link ServerCertificates.towardsBrokers}. */
  readonly clusterCa: string | undefined
}

/** The content of the files. */
interface LoadedCertificates extends TlsCredentials {
  readonly clusterCa?: string
}

/**
 * Reads the configured certificates; undefined without TLS.
 * @throws GomqError CONFIG_INVALID  names the file and what is wrong with it
 */
export async function certificatesOf(
  configuration: Configuration,
  log: BrokerLog,
): Promise<ServerCertificates | undefined> {
  const { tlsCert: cert, tlsKey: key, tlsCa: ca, clusterCa } = configuration
  return cert === undefined ? undefined : await ServerCertificates.load({ cert, key, ca, clusterCa }, log)
}

/** The broker's own certificate, and the CAs that it trusts. Changed files are used without a restart. */
export class ServerCertificates {
  readonly #paths: CertificatePaths
  readonly #log: BrokerLog
  readonly #listeners: ((credentials: TlsCredentials) => void)[] = []
  #timer: NodeJS.Timeout | undefined
  #credentials: LoadedCertificates
  /** Why the files could not be used at the last check. Each problem is logged only once. */
  #problem: string | undefined
  #warnedMs = Number.NEGATIVE_INFINITY

  private constructor(paths: CertificatePaths, log: BrokerLog, credentials: LoadedCertificates) {
    this.#paths = paths
    this.#log = log
    this.#credentials = credentials
    this.#warnOfEnd()
  }

  /**
   * Reads the files.
   * @throws GomqError CONFIG_INVALID  names the file and what is wrong with it
   */
  static async load(paths: CertificatePaths, log: BrokerLog): Promise<ServerCertificates> {
    return new ServerCertificates(paths, log, await read(paths))
  }

  get credentials(): TlsCredentials {
    const { clusterCa: _, ...credentials } = this.#credentials
    return credentials
  }

  /**
   * Credentials for connections to other brokers. They trust the CAs in `clusterCa`. Without `clusterCa` they trust the
   * certificates in the broker's own certificate file, and the CAs in `ca`. Without `ca` they trust the public CAs
   * instead.
   */
  get towardsBrokers(): TlsCredentials {
    const { clusterCa, ...credentials } = this.#credentials
    const { ca = rootCertificates.join('\n'), cert = '' } = credentials
    return { ...credentials, ca: clusterCa ?? `${ca}\n${cert}` }
  }

  /** The earliest expiry in the broker's certificate chain, ms since 1970. */
  get endMs(): number {
    return endOf(this.#credentials).getTime()
  }

  /** Calls `listener` when there are new certificates. Open connections keep the old ones. */
  onRenewed(listener: (credentials: TlsCredentials) => void): void {
    this.#listeners.push(listener)
  }

  /** Checks the files every 10 seconds, until {@link close}. */
  watch(): void {
    this.#timer = setInterval(() => void this.renew(), LOOK_INTERVAL_MS).unref()
  }

  /**
   * Reloads the files if they have changed. If they do not match each other, for example because only one has been
   * copied so far, the old certificates stay in use.
   */
  async renew(): Promise<void> {
    try {
      const credentials = await read(this.#paths)
      this.#problem = undefined
      const { ca, cert, key, clusterCa } = this.#credentials
      const isSame = credentials.ca === ca && credentials.cert === cert && credentials.key === key
      if (!isSame || credentials.clusterCa !== clusterCa) {
        this.#credentials = credentials
        for (const listener of this.#listeners) listener(this.credentials)
        this.#log.info({ validTo: endOf(credentials).toISOString() }, 'new certificates are in use')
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
    const nowMs = Date.now()
    const end = endOf(this.#credentials)
    if (end.getTime() - nowMs > WARN_BEFORE_MS || nowMs - this.#warnedMs < WARN_INTERVAL_MS) return
    this.#warnedMs = nowMs
    const what = end.getTime() < nowMs ? 'has expired: clients refuse it' : 'expires soon'
    this.#log.warn({ validTo: end.toISOString() }, `the certificate of --tls-cert ${what}; put a new one in its place`)
  }
}

/** The earliest expiry in the certificate chain. */
function endOf({ cert }: TlsCredentials): Date {
  return new Date(Math.min(...parseCertificates(cert!).map(({ validTo }) => Date.parse(validTo))))
}

async function read(paths: CertificatePaths): Promise<LoadedCertificates> {
  const { ca: clusterCa } = await readCredentials({ ca: paths.clusterCa }, 'cluster')
  return { ...(await readCredentials(paths, 'tls')), ...(clusterCa !== undefined && { clusterCa }) }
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
