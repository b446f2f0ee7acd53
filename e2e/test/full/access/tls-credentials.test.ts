import { createPrivateKey, X509Certificate } from 'node:crypto'
import { type TlsSources, tlsCredentials } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { CertificateAuthority, pem } from '../../support/clients/certificates.js'

const authority = new CertificateAuthority()
const files = authority.issue('broker')
const [ca, cert, key] = [authority.ca, files.cert, files.key].map(pem) as [string, string, string]
authority[Symbol.dispose]()

const named = (name: string, content: string | Uint8Array) => ({ name, content })

test('certificates and keys can be read however editors and tools have saved them', () => {
  const plain = tlsCredentials({ cert: named('a', cert), key: named('b', key) })
  expect(plain).toEqual({ cert, key: key.trimEnd() })
  const chainFirst = `Subject: CN = Test CA\n${ca}\n${key}\n${cert}`
  const sources = [
    chainFirst,
    `\ufeff${chainFirst}`,
    chainFirst.replaceAll('\n', '\r\n'),
    Buffer.from(`\ufeff${chainFirst}`, 'utf16le'),
    // The forms in which environment variables and JSON files hold them.
    JSON.stringify(`${ca}${key}${cert}`),
    `${ca}${key}${cert}`.replaceAll('\n', ' '),
  ]
  // The client's own certificate comes first, whatever the order in the file.
  for (const source of sources)
    expect(tlsCredentials({ cert: named('a', source) })).toEqual({
      cert: cert + ca,
      key: key.trimEnd(),
    })
})

test.each<[string, TlsSources, string]>([
  ['an empty file', { ca: named('ca.pem', '') }, 'ca.pem holds nothing in PEM'],
  ['the name of a file', { ca: named('tls.ca', 'certs/our ca.pem') }, 'read the file, and give what it holds'],
  [
    'a key in the place of a certificate',
    { cert: named('x.key', key) },
    'x.key holds no certificate, but "PRIVATE KEY"',
  ],
  ['a certificate in the place of a key', { cert: named('a', cert), key: named('b', cert) }, 'b holds no private key'],
  ['a key without its certificate', { key: named('b', key) }, 'b is given without the certificate'],
  ['DER', { ca: named('ca.der', new X509Certificate(ca).raw) }, 'ca.der is binary: a certificate in DER'],
  [
    'a key in DER',
    { cert: named('a', cert), key: named('b', createPrivateKey(key).export({ type: 'pkcs8', format: 'der' })) },
    'b is binary: a key in DER; write it as PEM with "openssl pkey -inform der',
  ],
  ['PKCS #12', { cert: named('a.pfx', Buffer.of(0x30, 0x80, 2, 1, 3)) }, 'a.pfx is binary: it may be PKCS #12'],
  ['a certificate cut short', { ca: named('ca.pem', ca.replace(/\n.*\n/, '\n')) }, 'ca.pem is damaged'],
  [
    'the key of another certificate',
    { cert: named('ca.pem', ca), key: named('b', key) },
    'the key in b is not that of the certificate in ca.pem (CN=Test CA)',
  ],
  [
    'an encrypted key',
    {
      cert: named('a', cert),
      key: named(
        'b',
        createPrivateKey(key).export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' }),
      ),
    },
    'the key in b is encrypted',
  ],
])('%s is refused, and the message says which file', (_, sources, message) => {
  expect(() => tlsCredentials(sources)).toThrow(message)
})
