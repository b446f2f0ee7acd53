import { expect, test } from 'vitest'
import { against, useCleanEnvironment } from '../harness/run.js'

useCleanEnvironment()

const ADDRESSES = { tcp: '127.0.0.1:9000', http: '127.0.0.1:8000', replication: '127.0.0.1:7000' }
const CLUSTER = {
  epoch: 3,
  highWatermark: 12,
  featureLevel: 1,
  leaderId: 'b1',
  trouble: null,
  publishes: 'taken',
  brokers: [
    {
      ...{ id: 'b1', role: 'leader', addresses: ADDRESSES, isInSync: true, logEndOffset: 13, lag: 0 },
      ...{ startedAtMs: Date.now() - 90_000_000, version: '0.2.0', featureLevelMax: 2 },
    },
    {
      ...{ id: 'b2', role: 'gone', addresses: null, isInSync: true, logEndOffset: null, lag: null, startedAtMs: null },
      ...{ version: '', featureLevelMax: null },
    },
  ],
}

const NO_ALERTS = { troubles: [], count: 0 }

test('the brokers are shown with their positions; unknown values are dashes, and empty in a pipe', async () => {
  const lines = (await against('cluster', [CLUSTER], true)).stdout.split('\n')
  expect(lines[0]).toBe(
    'ID  ROLE    EPOCH  LOG END  HIGH WATERMARK  LAG  IN SYNC  TCP             HTTP            REPLICATION     UPTIME  VERSION  FEATURE LEVEL',
  )
  expect(lines[1]).toMatch(/^b1 {2}leader {2}3 .* yes .* 127\.0\.0\.1:7000 {2}1d 1h +0\.2\.0 +1 of 2$/)
  expect(lines[2]).toMatch(/^b2 {2}gone +3 +- +12 +- +no( +-){6}$/)
  expect((await against('cluster', [CLUSTER])).stdout).toBe(
    'b1\tleader\t3\t13\t12\t0\tyes\t127.0.0.1:9000\t127.0.0.1:8000\t127.0.0.1:7000\t1d 1h\t0.2.0\t1 of 2\n' +
      'b2\tgone\t3\t\t12\t\tno\t\t\t\t\t\t\n',
  )
})

test('a broker that holds the feature level says so on a terminal, beside the level that it reads', async () => {
  const brokers = [{ ...CLUSTER.brokers[0], featureLevelMax: 4, featureLevelHeld: 3 }]
  const answers = [{ ...CLUSTER, featureLevel: 4, brokers }]
  expect((await against('cluster', answers, true)).stdout).toContain('4 of 4 (held at 3)')
  expect((await against('cluster', answers)).stdout).toMatch(/\t4 of 4\n$/)
})

test('the command succeeds if the cluster has a leader, even with trouble, which goes to stderr', async () => {
  expect(await against('cluster --json', [CLUSTER, NO_ALERTS])).toMatchObject({
    exitCode: 0,
    stdout: `${JSON.stringify(CLUSTER)}\n`,
    stderr: '',
  })
  expect(await against('cluster', [{ ...CLUSTER, trouble: 'nothing commits' }, NO_ALERTS])).toMatchObject({
    exitCode: 0,
    stderr: 'gomqctl: nothing commits\n',
  })
})

test.each(['cluster', 'noFailover'])('a trouble of the kind %s goes to stderr once', async (kind) => {
  const troubles = [
    { kind, text: 'B2 is missing.' },
    { kind: 'noWorker', text: 'The queue a has no worker.' },
  ]
  const answers = [
    { ...CLUSTER, trouble: 'b2 is missing' },
    { troubles, count: 2 },
  ]
  expect(await against('cluster', answers)).toMatchObject({
    exitCode: 0,
    stderr: 'gomqctl: b2 is missing\ngomqctl: The queue a has no worker.\n',
  })
})

test('only a strict check waits until the broker knows the state of etcd', async () => {
  const sound = { troubles: [], count: 0 }
  const early = [CLUSTER, { ...sound, isEtcdUnknown: true }]
  const down = { troubles: [{ subject: 'cluster', text: 'e3 is down' }], count: 1 }
  expect(await against('cluster', early)).toMatchObject({ exitCode: 0, stderr: '' })
  expect(await against('cluster --strict', [...early, sound])).toMatchObject({ exitCode: 0, stderr: '' })
  expect(await against('cluster --strict', [...early, down])).toMatchObject({
    exitCode: 75,
    stderr: 'gomqctl: e3 is down\n',
  })
})

test('a cluster without a leader is shown, and the command ends with 75', async () => {
  expect(await against('cluster', [{ ...CLUSTER, leaderId: null }])).toMatchObject({
    exitCode: 75,
    stdout: expect.stringContaining('b1\t'),
    stderr: 'gomqctl: nobody leads\n',
  })
})

test('an answer that is no cluster is a protocol error', async () => {
  expect(await against('cluster', [{ brokers: 1 }])).toMatchObject({
    exitCode: 65,
    stderr: expect.stringContaining('shows no cluster'),
  })
})
