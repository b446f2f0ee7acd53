import { symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { missing } from '@gomq/test-support/node'
import { expect, test } from 'vitest'
import { blocksOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { type ChartRelease, NAME, RESTRICTED, TIMEOUT, useKubernetes } from '../../support/kubernetes/chart-release.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const newRelease = useKubernetes()

/** Starts MinIO with the bucket `shop`. @returns the chart's value `archive` */
async function startBucket(release: ChartRelease): Promise<object> {
  const [user, password] = ['gomq-test', 'a-secret-of-the-tests']
  const env = { MINIO_ROOT_USER: user, MINIO_ROOT_PASSWORD: password, MINIO_UPDATE: 'off', HOME: '/data/.home' }
  const volumeMounts = [{ name: 'data', mountPath: '/data' }]
  const makeBucket = { name: 'bucket', image: 'gomq', command: ['mkdir', '/data/shop'], securityContext: RESTRICTED }
  await release.startPod(
    'minio',
    {
      ...{ image: 'minio', command: ['minio', 'server', '/data', '--quiet'], volumeMounts },
      env: Object.entries(env).map(([name, value]) => ({ name, value })),
      readinessProbe: { httpGet: { path: '/minio/health/cluster', port: 9000 }, periodSeconds: 1 },
    },
    { initContainers: [{ ...makeBucket, volumeMounts }], volumes: [{ name: 'data', emptyDir: {} }] },
  )
  await release.kubectl('expose', 'pod/minio', '--port=9000')
  const keys = [`--from-literal=AWS_ACCESS_KEY_ID=${user}`, `--from-literal=AWS_SECRET_ACCESS_KEY=${password}`]
  await release.kubectl('create', 'secret', 'generic', 'bucket', ...keys)
  return { url: 's3://shop/gomq', endpoint: 'http://minio:9000', region: 'us-east-1', existingSecret: 'bucket' }
}

test("a cluster whose volumes are all lost comes back from its archive by the manual's steps", async ({ skip }) => {
  skip(missing('minio') !== undefined, missing('minio'))
  const release = await newRelease()
  const directory = temporaryDirectory()
  symlinkSync(join(import.meta.dirname, '../../../../ops'), join(directory, 'ops'))
  writeFileSync(join(directory, 'my-values.yaml'), JSON.stringify({ replicas: 3, archive: await startBucket(release) }))
  await release.shell(`helm install mq ./ops/chart -f my-values.yaml --wait ${TIMEOUT}`, directory)
  const client = await release.startClient()
  const { acked } = await client.publishDuring('before', () => client.fill(1))
  const ackedAtMs = Date.now()
  await expect
    .poll(async () => JSON.parse(await client.gomqctl('archive', '--json')).archivedAt)
    .toBeGreaterThan(ackedAtMs)
  const claims = async () => (await release.kubectl('get', 'pvc', '--output=jsonpath={..uid}')).split(' ')
  const lost = await claims()
  const pods = release.kubelet.workers(release.namespace).filter(({ name }) => name.startsWith(NAME))
  await Promise.all(pods.map((pod) => pod.crash()))

  const steps = blocksOf(readPage('docs/operating/kubernetes.md')).find(({ text }) => text.includes('restore.enabled'))
  await release.shell(steps!.text, directory)

  await release.kubectl('rollout', 'status', `statefulset/${NAME}`, TIMEOUT)
  await release.untilInSync(0, 1, 2)
  expect(new Set([...lost, ...(await claims())]).size).toBe(12)
  expect(await client.readAll('before')).toEqual(acked)
  await client.publishDuring('after', () => release.helm('test', 'mq', TIMEOUT))
})

test("a cluster whose etcd and first broker lose their volumes is recovered by the manual's steps", async () => {
  const release = await newRelease()
  await release.deploy('replicas=3')
  const client = await release.startClient()
  await client.publish('orders', 'one')
  await release.untilInSync(0, 1, 2)
  const logged = async (pattern: RegExp) => {
    const find = () => pattern.exec(release.kubelet.journal.join('\n'))
    await expect.poll(find).not.toBeNull()
    return find()![1]!
  }
  const empty = (...pods: string[]) => release.recreate(...pods.flatMap((pod) => [`pvc/data-${pod}`, `pod/${pod}`]))
  const restartWith = async (recoverAt?: string) => {
    const env = JSON.stringify(recoverAt === undefined ? [] : [{ name: 'GOMQ_RECOVER_AT', value: recoverAt }])
    await release.helm('upgrade', 'mq', './ops/chart', '--no-hooks', '--set=replicas=3', `--set-json=env=${env}`)
    await release.recreate('pod', `--selector=app=${NAME}`)
  }
  const pods = release.kubelet.workers(release.namespace).filter(({ name }) => name.startsWith(NAME))
  await Promise.all(pods.map((pod) => pod.crash()))
  await empty(`${NAME}-0`, ...[0, 1, 2].map((ordinal) => `${NAME}-etcd-${ordinal}`))
  for (const pod of pods) pod.recover()
  await logged(/etcd was (wiped|restored)/)

  await restartWith('0')
  await logged(new RegExp(`${NAME}-0: .*(this data directory is empty)`))
  const positions = await Promise.all(
    [1, 2].map(async (ordinal) => {
      const position = await logged(new RegExp(`${NAME}-${ordinal}: .*give --recover-at (\\d+@\\d+)`))
      return position.split('@').map(Number) as [offset: number, epoch: number]
    }),
  )
  const value = positions.sort((a, b) => b[1] - a[1] || b[0] - a[0])[0]!.join('@')
  release.kubelet.journal.length = 0
  await restartWith(value)
  const leader = await logged(/"node":"([\w-]+)".*this broker leads/)
  await empty(...[0, 1, 2].map((ordinal) => `${NAME}-${ordinal}`).filter((name) => name !== leader))
  await release.untilInSync(0, 1, 2)
  await restartWith()

  await release.untilInSync(0, 1, 2)
  await client.publish('orders', 'two')
  expect(await client.readAll('orders')).toEqual(['one', 'two'])
})
