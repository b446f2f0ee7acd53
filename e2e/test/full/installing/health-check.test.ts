import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { CertificateAuthority } from '../../support/clients/certificates.js'
import { finish } from '../../support/installing/packed-project.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const HEALTH = fileURLToPath(new URL('../../../../apps/broker/bin/gomq-health.js', import.meta.url))
const check = (...args: string[]) => finish(process.execPath, [HEALTH, ...args], '.', '', {})
const failure = (reason: string) => ({
  code: 1,
  stdout: '',
  stderr: expect.stringMatching(`^gomq-health: .*${reason}`),
})

test.for([
  '--mqtt 127.0.0.1:0',
  '--http off',
  '--tls --mqtt off',
  '--tls --mqtt 127.0.0.1:0 --tcp-plain 127.0.0.1:0 --http-plain 127.0.0.1:0',
  '--tls --tls-ca CA',
  '--tls --http off',
])('a broker with %s is healthy until it is killed', async (flags) => {
  using authority = new CertificateAuthority()
  const { cert, key } = authority.issue('broker', { hosts: ['mq.test'] })
  const words: Record<string, string[]> = { '--tls': ['--tls-cert', cert, '--tls-key', key], CA: [authority.ca] }
  const file = join(temporaryDirectory(), 'ready')
  const args = ['--ready-file', file, ...flags.split(' ').flatMap((word) => words[word] ?? word)]
  await using broker = await BrokerProcess.start({ args })
  expect(await check(file)).toEqual({ code: 0, stdout: '', stderr: '' })
  await broker.kill()
  expect(await check(file)).toEqual(failure('ECONNREFUSED'))
})

test('the check says why it fails', async () => {
  const file = join(temporaryDirectory(), 'ready')
  expect(await check()).toEqual(failure('set GOMQ_READY_FILE'))
  expect(await check(file)).toEqual(failure('cannot write its --ready-file: ENOENT'))
  await using _ = await BrokerProcess.start({ args: ['--ready-file', file, '--proxy-from', '127.0.0.1'] })
  expect(await check(file)).toEqual(failure('/readyz answers 400: .*PROXY'))
})
