import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { blocksOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'

const unit = blocksOf(readPage('docs/operating/running.md')).find(({ text }) => text.startsWith('[Unit]'))!.text

// systemd waits for this command without a time limit, even when the broker has ended.
test("the unit's command that waits for the broker ends if the broker ends before it is ready", () => {
  const [, command = ''] = /^ExecStartPost=\/bin\/sh -c '(.+)'$/m.exec(unit)!
  const ended = spawnSync(process.execPath, ['--version']).pid
  const env = { ...process.env, MAINPID: `${ended}` }
  expect(spawnSync('sh', ['-c', command], { env, timeout: 60_000 }).status).toBe(1)
})
