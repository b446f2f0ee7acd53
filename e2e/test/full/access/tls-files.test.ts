import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdtempSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { basename, join } from 'node:path'
import { connect } from '@gomq/client'
import { expect, onTestFinished, test } from 'vitest'
import { CertificateAuthority, type CertificateFiles, pem } from '../../support/clients/certificates.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { embeddedBroker } from '../../support/processes/embedded-broker.js'

/** The id of a system user without permissions. */
const NOBODY = 65_534

function authority(name?: string, signer?: CertificateAuthority): CertificateAuthority {
  const made = new CertificateAuthority(name, signer)
  onTestFinished(() => made[Symbol.dispose]())
  return made
}

/** Connects as a client that trusts the CA certificates in the file, and publishes. */
async function speak(url: string, ca: string): Promise<void> {
  await using client = await connect(url, { tls: { ca: pem(ca) } })
  await client.publish('a', 'm', { qos: 1 })
}

test('one file may hold the whole chain in any order and the key, with a byte order mark and the line ends of Windows', async () => {
  const root = authority('Root')
  const issuing = authority('Issuing', root)
  const { cert, key } = issuing.issue('broker')
  const all = join(root.directory, 'all.pem')
  const parts = [`friendlyName: f\u00fcr alle`, pem(root.ca), pem(key), pem(issuing.ca), pem(cert)]
  const text = parts.join('\n').replaceAll('\n', '\r\n')
  for (const bytes of [
    Buffer.from(`\ufeff${text}`),
    Buffer.from(`\ufeff${text}`, 'utf16le'),
    Buffer.from(text, 'latin1'),
  ]) {
    writeFileSync(all, bytes)
    await speak((await embeddedBroker({ 'tls-cert': all })).url, root.ca)
  }
})

test("if the broker's file lacks the intermediate certificate, clients say what to do, and clients that trust the intermediate authority connect", async () => {
  const root = authority('Root')
  const issuing = authority('Issuing', root)
  const { cert, key } = issuing.issue('broker')
  const { url } = await embeddedBroker({ 'tls-cert': cert, 'tls-key': key })
  await expect(speak(url, root.ca)).rejects.toThrow(
    /"Issuing" has signed.*trusted here: "Root".*if "Issuing" is an intermediate authority, its certificate belongs into the file/,
  )
  await speak(url, issuing.ca)
  await expect(embeddedBroker({ 'tls-cert': cert, 'tls-key': key, 'tls-ca': issuing.ca })).rejects.toThrow(
    'holds the intermediate authority CN=Issuing without the one that signed it; add the certificate of CN=Root',
  )
})

test('if the broker cannot read a file, the error names the file and says what to do', async () => {
  const { directory } = authority()
  const { cert, key } = authority().issue('broker')
  const refused = (files: Record<string, string>, reason: string) =>
    expect(embeddedBroker(files)).rejects.toMatchObject({
      code: 'CONFIG_INVALID',
      message: expect.stringMatching(
        new RegExp(`^--tls-\\w+ \\S+ cannot be read \\(${reason}.*; name a file that the broker`),
      ),
    })
  await refused({ 'tls-cert': join(directory, 'none.pem') }, 'ENOENT')
  await refused({ 'tls-cert': cert, 'tls-key': directory }, 'EISDIR')
  chmodSync(key, 0)
  // Root may read everything.
  const isRoot = process.geteuid!() === 0
  if (isRoot) process.seteuid!(NOBODY)
  try {
    await refused({ 'tls-cert': cert, 'tls-key': key }, 'EACCES')
  } finally {
    if (isRoot) process.seteuid!(0)
  }
})

/** A certificate and its key as symbolic links, the way that renewal programs store them. */
interface Layout {
  /** Where the broker looks for the files. */
  readonly files: CertificateFiles
  /** Replaces both files with new ones. */
  renew(made: CertificateFiles): void
}

/** certbot: each file is a link. A renewal replaces it by a link to the next file. */
function certbot(directory: string): Layout {
  const files = { cert: join(directory, 'fullchain.pem'), key: join(directory, 'privkey.pem') }
  const renew = (made: CertificateFiles) => {
    for (const kind of ['cert', 'key'] as const) {
      rmSync(files[kind], { force: true })
      symlinkSync(made[kind], files[kind])
    }
  }
  return { files, renew }
}

/** Kubernetes: the files are links into a folder. This folder is a link, too, which a renewal replaces in one step. */
function kubernetes(directory: string): Layout {
  const files = { cert: join(directory, 'tls.crt'), key: join(directory, 'tls.key') }
  const data = join(directory, '..data')
  for (const file of Object.values(files)) symlinkSync(join('..data', basename(file)), file)
  const renew = (made: CertificateFiles) => {
    const before = existsSync(data) ? realpathSync(data) : undefined
    const next = mkdtempSync(`${data}_`)
    for (const kind of ['cert', 'key'] as const) copyFileSync(made[kind], join(next, basename(files[kind])))
    symlinkSync(basename(next), `${data}_tmp`)
    renameSync(`${data}_tmp`, data)
    if (before !== undefined) rmSync(before, { recursive: true })
  }
  return { files, renew }
}

test.each([
  ['certbot', certbot],
  ['Kubernetes', kubernetes],
])(
  'the broker loads a certificate that %s has renewed, and its log warns of one that expires tomorrow',
  async (_, layout) => {
    const [first, second] = [authority('First'), authority('Second')]
    const { files, renew } = layout(mkdtempSync(join(first.directory, 'live-')))
    renew(first.issue('broker', { untilDays: 1 }))
    await using broker = await BrokerProcess.start({ args: ['--tls-cert', files.cert, '--tls-key', files.key] })
    expect(broker.stderr).toContain('the certificate of --tls-cert expires soon; put a new one in its place')
    await speak(broker.url, first.ca)
    renew(second.issue('broker', { untilDays: 90 }))
    process.kill(broker.pid, 'SIGHUP')
    await expect.poll(() => broker.stderr).toContain('new certificates are in use')
    await speak(broker.url, second.ca)
  },
)
