/** Certificates and key of one end of a TLS connection, as PEM texts for `node:tls`. */
export interface TlsCredentials {
  readonly ca?: string
  /** This end's own certificate must come first. */
  readonly cert?: string
  readonly key?: string
}
