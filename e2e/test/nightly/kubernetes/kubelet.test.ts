import { expect, test } from 'vitest'
import { useKubernetes } from '../../support/kubernetes/chart-release.js'

const newRelease = useKubernetes()

test('the stand-in for the kubelet confines a container, and kills it when its grace period is over', async () => {
  const release = await newRelease()
  // As process 1 without a handler, `sleep` ignores SIGTERM.
  const container = { image: 'gomq', command: ['sleep', 'infinity'], lifecycle: { preStop: { sleep: { seconds: 1 } } } }
  const pod = await release.startPod('stubborn', container, { terminationGracePeriodSeconds: 1 })
  const run = (script: string) => pod.container!.exec(['sh', '-c', script])
  expect((await run('id -u; hostname; cat /proc/1/comm')).stdout).toBe('1000\nstubborn\nsleep\n')
  expect((await run('touch /broker/file')).stderr).toContain('Read-only file system')

  await release.kubectl('delete', 'pod/stubborn')
  expect(pod.status).toMatchObject({
    phase: 'Failed',
    containerStatuses: [{ state: { terminated: { exitCode: 137 } } }],
  })
})
