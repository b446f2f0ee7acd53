import { expect, test } from 'vitest'
import { NAME, TIMEOUT, useKubernetes } from '../../support/kubernetes/chart-release.js'

const newRelease = useKubernetes()

test('`helm install` gives one broker with a user, whose messages and password outlive an upgrade', async () => {
  const release = await newRelease()
  await release.helm('install', 'mq', './ops/chart', '--wait', TIMEOUT)
  expect(await release.helm('test', 'mq', TIMEOUT)).toMatch(/Phase:\s+Succeeded/)
  const [first] = release.brokers
  expect((await first!.get(8000, '/v1/topics')).status).toBe(401)
  const client = await release.startClient()
  await client.publish('orders', 'one')

  await release.deploy('podAnnotations.changed=yes')
  expect(first!.status.containerStatuses).toMatchObject([{ state: { terminated: { exitCode: 0 } } }])
  expect(release.brokers.map(({ name }) => name)).toEqual([`${NAME}-0`])
  expect(await client.readAll('orders')).toEqual(['one'])
})

test('a cluster with its own etcd follows a change of `replicas`, and an uninstall does not wait', async () => {
  const release = await newRelease()
  // A broker that waited for the others would outlast Helm's timeout.
  const deploy = (replicas: number) => release.deploy(`replicas=${replicas}`, 'preStopTimeoutSeconds=3600')
  await deploy(3)
  expect(await release.helm('test', 'mq', TIMEOUT)).toMatch(/Phase:\s+Succeeded/)
  const client = await release.startClient()
  const brokers = release.brokers
  const replicas = async () => (await release.cluster(brokers[0]!))?.replicas

  await client.publishDuring('orders', async () => {
    await deploy(5)
    expect(await replicas()).toBe(5)
    await release.untilInSync(0, 1, 2, 3, 4)
    await deploy(3)
    expect(await replicas()).toBe(3)
    await expect.poll(() => release.brokers.length).toBe(3)
    await release.untilInSync(0, 1, 2)
    for (const [revision, count] of [
      [2, 5],
      [1, 3],
    ]) {
      await release.helm('rollback', 'mq', String(revision), '--wait', TIMEOUT)
      expect(await replicas()).toBe(count)
      await expect.poll(() => release.brokers.length).toBe(count)
    }
  })
  expect(brokers.filter(({ isStopping }) => isStopping)).toEqual([])

  await release.helm('uninstall', 'mq', '--wait', TIMEOUT)
  await release.kubectl('wait', 'pod', `--selector=app=${NAME}`, '--for=delete', TIMEOUT)
  for (const { status } of brokers)
    expect(status.containerStatuses).toMatchObject([{ restartCount: 0, state: { terminated: { exitCode: 0 } } }])
})

test('one broker becomes a cluster with its messages, once its StatefulSet is deleted', async () => {
  const release = await newRelease()
  await release.deploy()
  const client = await release.startClient()
  await client.publish('orders', 'one')

  await expect(release.deploy('replicas=3')).rejects.toThrow(`delete statefulset ${NAME}`)
  await release.kubectl('delete', 'statefulset', NAME)
  await release.deploy('replicas=3')
  await release.untilInSync(0, 1, 2)
  expect(await client.readAll('orders')).toEqual(['one'])
})
