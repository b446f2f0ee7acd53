import type { DetailedPeerCertificate, PeerCertificate, TLSSocket } from 'node:tls'
import { parseCertificates } from './tls-credentials.js'

/** Maximum number of CAs that an error message lists. */
const NAMES_MAX = 3

/** What this end of the connection expects. */
export interface CertificateExpectation {
  /** The host to which this end has connected. Left out if the peer is a client. */
  readonly host?: string
  /** The trusted CA certificates, in PEM; by default those of Node.js. */
  readonly ca?: string | undefined
}

/**
 * Checks the peer's certificate and returns what is wrong with it: what was expected, what the peer sent, and how long
 * the certificate is valid. Returns undefined if the certificate is accepted.
 *
 * Call this once after the handshake, on a connection that was opened with `rejectUnauthorized: false`, and send
 * nothing if it returns a complaint. The complaint is the rest of a sentence that begins with the name of the peer,
 * such as `the broker at localhost:9000`.
 */
export function certificateComplaint(socket: TLSSocket, expected: CertificateExpectation): string | undefined {
  const certificate = socket.getPeerCertificate(true)
  // Checked before `authorized`, which Node.js sets even for a resumed TLS session without a certificate.
  if (certificate?.subject === undefined) return 'shows no certificate'
  if (socket.authorized) return undefined
  const code = String(socket.authorizationError)
  const came = nameOf(certificate)
  switch (code) {
    case 'CERT_HAS_EXPIRED': {
      const expired = chainOf(certificate).find(({ valid_to }) => Date.parse(valid_to) < Date.now()) ?? certificate
      return `shows a certificate that has expired: that of ${nameOf(expired)} was valid until ${time(expired.valid_to)}, and it is ${time(Date.now())} here`
    }
    case 'CERT_NOT_YET_VALID': {
      const early = chainOf(certificate).find(({ valid_from }) => Date.parse(valid_from) > Date.now()) ?? certificate
      return `shows a certificate that is not valid yet: that of ${nameOf(early)} is from ${time(early.valid_from)} on, and it is ${time(Date.now())} here`
    }
    case 'ERR_TLS_CERT_ALTNAME_INVALID':
      return `shows a certificate for ${namesOf(certificate)}, and not for ${expected.host}; connect to a name that it has, or give the broker one that has this name`
    case 'DEPTH_ZERO_SELF_SIGNED_CERT':
    case 'SELF_SIGNED_CERT_IN_CHAIN':
    case 'UNABLE_TO_GET_ISSUER_CERT':
    case 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY':
    case 'UNABLE_TO_VERIFY_LEAF_SIGNATURE':
    case 'CERT_SIGNATURE_FAILURE':
      return `shows a certificate of ${came} that ${issuerOf(certificate)} has signed (valid until ${time(certificate.valid_to)}); trusted here: ${trustedBy(expected.ca)}${missingLinkOf(certificate)}`
    case 'INVALID_PURPOSE':
      return `shows a certificate of ${came} that is not made for ${expected.host === undefined ? 'clients (clientAuth)' : 'servers (serverAuth)'}`
    default:
      return `shows a certificate of ${came} that is not accepted (${code}; valid until ${time(certificate.valid_to)})`
  }
}

function chainOf(certificate: DetailedPeerCertificate): DetailedPeerCertificate[] {
  const chain: DetailedPeerCertificate[] = []
  // In the last certificate of a chain, the issuer is the certificate itself.
  for (let at = certificate; at !== undefined && !chain.includes(at); at = at.issuerCertificate) chain.push(at)
  return chain
}

/**
 * A hint for the case that the peer sends only its own certificate, and it is not self-signed: an intermediate
 * certificate may be missing.
 */
function missingLinkOf(certificate: DetailedPeerCertificate): string {
  const { issuer, subject, issuerCertificate } = certificate
  if (issuerCertificate !== undefined || JSON.stringify(issuer) === JSON.stringify(subject)) return ''
  return `; if ${issuerOf(certificate)} is an intermediate authority, its certificate belongs into the file of that certificate, after it`
}

function nameOf({ subject }: PeerCertificate): string {
  return quoted(subject.CN ?? subject.O ?? Object.values(subject)[0])
}

function issuerOf({ issuer, subject }: PeerCertificate): string {
  if (JSON.stringify(issuer) === JSON.stringify(subject)) return 'nobody else'
  return quoted(issuer.CN ?? issuer.O ?? Object.values(issuer)[0])
}

function namesOf(certificate: PeerCertificate): string {
  const names = (certificate.subjectaltname ?? '').split(', ').map((name) => name.replace(/^(DNS|IP Address):/, ''))
  return names[0] === ''
    ? `no host at all (subjectAltName is missing; its subject is ${nameOf(certificate)})`
    : names.join(', ')
}

function trustedBy(ca: string | undefined): string {
  if (ca === undefined)
    return 'the public authorities that Node.js knows; give the certificate of your own authority as ca (gomqctl: --ca)'
  const names = parseCertificates(ca).map(({ subject }) => quoted(/^(?:CN|O)=(.*)$/m.exec(subject)?.[1] ?? subject))
  const more = names.length - NAMES_MAX
  return `${names.slice(0, NAMES_MAX).join(', ')}${more > 0 ? ` and ${more} more` : ''}, and none that has signed it`
}

/** Quotes and shortens a name, because the peer controls the content of its certificate. */
function quoted(name: unknown): string {
  return JSON.stringify(String(name ?? 'no name').slice(0, 100))
}

function time(moment: string | number): string {
  const date = new Date(moment)
  return Number.isNaN(date.getTime())
    ? String(moment)
    : date
        .toISOString()
        .replace('.000', '')
        .replace(/\.\d+Z$/, 'Z')
}
