import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'

// Both programs refuse the value before they open a port or a connection, which shows that they have read it.
test.each([
  ['broker/bin/gomq.js', 'GOMQ_CONNECTIONS_MAX', ['--tcp', 'wrong address']],
  ['gomqctl/bin/gomqctl.js', 'GOMQ_QOS', ['context', 'list']],
])('%s reads the first variable of a file with a byte order mark', async (program, variable, args) => {
  const cwd = mkdtempSync(join(tmpdir(), 'gomq-env-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const path = fileURLToPath(new URL(`../../../../apps/${program}`, import.meta.url))
  for (const start of ['\ufeff', '\ufeff# settings\r\n']) {
    writeFileSync(join(cwd, '.env'), `${start}${variable}=many\r\n`)
    const running = promisify(execFile)(process.execPath, ['--env-file=.env', path, ...args], { cwd })
    await expect(running).rejects.toMatchObject({ stderr: expect.stringContaining(variable) })
  }
})
