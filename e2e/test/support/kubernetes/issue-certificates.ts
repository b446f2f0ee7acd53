import { CertificateAuthority, pem } from '../clients/certificates.js'
import type { ControlPlane } from './control-plane.js'

interface Certificate {
  readonly spec: {
    readonly secretName: string
    readonly commonName: string
    readonly dnsNames?: readonly string[]
    readonly issuerRef: { readonly name: string }
  }
}

/** Stands in for cert-manager: writes the Secret of each Certificate that has names. Each issuer is an authority. */
export async function issueCertificates(plane: ControlPlane, namespace: string): Promise<void> {
  const path = `/apis/cert-manager.io/v1/namespaces/${namespace}/certificates`
  const authorities = new Map<string, CertificateAuthority>()
  for (const { spec } of (await plane.call<{ items: Certificate[] }>('GET', path))!.items) {
    const { secretName, commonName, dnsNames, issuerRef } = spec
    if (dnsNames === undefined) continue
    const authority = authorities.get(issuerRef.name) ?? new CertificateAuthority(issuerRef.name)
    authorities.set(issuerRef.name, authority)
    const { cert, key } = authority.issue(commonName, { hosts: dnsNames })
    await plane.call('POST', `/api/v1/namespaces/${namespace}/secrets`, {
      metadata: { name: secretName },
      stringData: { 'tls.crt': pem(cert), 'tls.key': pem(key), 'ca.crt': pem(authority.ca) },
    })
  }
  for (const authority of authorities.values()) authority[Symbol.dispose]()
}
