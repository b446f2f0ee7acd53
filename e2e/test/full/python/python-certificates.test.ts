import { execSync } from 'node:child_process'
import { join } from 'node:path'
import { missing, pathOf } from '@gomq/test-support/node'
import { expect, test } from 'vitest'
import { readPage } from '../../support/installing/doc-pages.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'
import { PYTHON_PACKAGE, startProgram } from '../../support/workers/worker-process.js'

test("the newest Python trusts the manual's certificates, and names the cure for an older CA", async ({ skip }) => {
  skip(missing('python-newest') !== undefined, missing('python-newest'))
  const cwd = temporaryDirectory()
  const shell = (command: string) => execSync(command, { cwd, stdio: 'pipe' })
  const commands = readPage('docs/operating/security.md').match(/^openssl .*-out (ca|broker)\.\w+$/gm)!
  for (const command of commands) shell(command)
  await using broker = await BrokerProcess.start({
    args: ['--tls-cert', join(cwd, 'broker.pem'), '--tls-key', join(cwd, 'broker.key'), '--http-plain', '127.0.0.1:0'],
  })
  const errorOfAdd = async () => {
    const program = `import gomq; gomq.connect('${broker.httpUrl}', ca_file='ca.pem').queue('scans').add(1)`
    const python = startProgram(pathOf('python-newest')!, ['-Bc', program], {
      cwd,
      env: { PYTHONPATH: PYTHON_PACKAGE },
    })
    return (await python.exitCode) === 0 ? undefined : python.stderr
  }
  expect(await errorOfAdd()).toBeUndefined()

  shell("openssl req -x509 -key ca.key -subj '/CN=Our CA' -out ca.pem")
  const error = await errorOfAdd()
  expect(error).toContain('key usage')
  shell(/openssl req .*ca\.pem/.exec(error!)![0])
  expect(await errorOfAdd()).toBeUndefined()
})
