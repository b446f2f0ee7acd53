import { rootCertificates } from 'node:tls'
import type { TlsCredentials } from '@gomq/protocol'
import type { BrokerLog } from '../../broker-log.js'
import type { Configuration } from '../configuration/configuration.js'
import { CertificateFiles, readCredentials } from './certificate-files.js'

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
export class ServerCertificates extends CertificateFiles<LoadedCertificates> {
  /**
   * Reads the files.
   * @throws GomqError CONFIG_INVALID  names the file and what is wrong with it
   */
  static async load(paths: CertificatePaths, log: BrokerLog): Promise<ServerCertificates> {
    return new ServerCertificates('tls', await read(paths), () => read(paths), log)
  }

  get credentials(): TlsCredentials {
    const { clusterCa: _, ...credentials } = this.current
    return credentials
  }

  /**
   * Credentials for connections to other brokers. They trust the CAs in `clusterCa`. Without `clusterCa` they trust the
   * certificates in the broker's own certificate file, and the CAs in `ca`. Without `ca` they trust the public CAs
   * instead.
   */
  get towardsBrokers(): TlsCredentials {
    const { clusterCa, ...credentials } = this.current
    const { ca = rootCertificates.join('\n'), cert = '' } = credentials
    return { ...credentials, ca: clusterCa ?? `${ca}\n${cert}` }
  }
}

async function read(paths: CertificatePaths): Promise<LoadedCertificates> {
  const { ca: clusterCa } = await readCredentials({ ca: paths.clusterCa }, 'cluster')
  return { ...(await readCredentials(paths, 'tls')), ...(clusterCa !== undefined && { clusterCa }) }
}
