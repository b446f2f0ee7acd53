import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { namespacesMissing } from '../../support/kubernetes/kubelet/pod-network.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const BROKER = join(import.meta.dirname, '../../../../apps/broker/bin/gomq.js')

test('as process 1 of a container, a broker that is still starting ends at SIGTERM', async ({ skip }) => {
  const reason = namespacesMissing()
  skip(reason !== undefined, reason)
  const args = ['--data-dir', temporaryDirectory(), '--tcp', '127.0.0.1:0', '--http', 'off', '--mqtt', 'off']
  const child = spawn('unshare', ['--pid', '--kill-child', process.execPath, BROKER, ...args], { detached: true })
  onTestFinished(() => void child.kill('SIGKILL'))
  // The first line comes before the log is opened. unshare blocks the signal, so only the broker gets it.
  await once(child.stderr, 'data')
  process.kill(-child.pid!, 'SIGTERM')
  // 0: this test was so slow that the start had ended.
  await expect.poll(() => child.exitCode).toBeOneOf([143, 0])
})
