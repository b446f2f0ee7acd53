import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { isLong } from '../../support/campaign.js'
import { type ChartRelease, NAME, TIMEOUT, useKubernetes } from '../../support/kubernetes/chart-release.js'
import type { ClientPod } from '../../support/kubernetes/client-pod.js'
import { until } from '../../support/until.js'

/** How long a fault lasts after Kubernetes has told the first broker to stop. Both are longer than a lease. */
const FAULT_MS = isLong ? 40_000 : 7_000
const PAUSE_MS_MAX = 3_000
const [FIRST, SECOND, THIRD] = [`${NAME}-0`, `${NAME}-1`, `${NAME}-2`]

const newRelease = useKubernetes()

async function startCluster(): Promise<[ChartRelease, ClientPod]> {
  const release = await newRelease()
  await release.deploy('replicas=3')
  await release.untilInSync(0, 1, 2)
  return [release, await release.startClient()]
}

/**
 * Restarts the brokers under a steady publisher. Kubernetes begins with the last one, whatever the state of the first.
 * @param endFault  is called when the last broker has been stopping for {@link FAULT_MS}
 */
async function rollOut(what: string, release: ChartRelease, client: ClientPod, endFault?: () => Promise<void> | void) {
  const signals = await release.signalsDuring(async () => {
    const { acked, longestPauseMs } = await client.publishDuring('orders', async () => {
      const last = release.pod(THIRD)!
      await release.kubectl('rollout', 'restart', `statefulset/${NAME}`)
      if (endFault !== undefined) {
        await until('the last broker is told to stop', async () => last.isStopping)
        await delay(FAULT_MS)
        await endFault()
      }
      await release.kubectl('rollout', 'status', `statefulset/${NAME}`, TIMEOUT)
      await release.untilInSync(0, 1, 2)
    })
    console.log(`${what}: ${acked.length} messages, none lost; longest pause ${Math.round(longestPauseMs)} ms`)
    if (isLong) expect.soft(longestPauseMs).toBeLessThan(PAUSE_MS_MAX)
  })
  expect(signals).toEqual([
    { broker: THIRD, othersInSync: [FIRST, SECOND] },
    { broker: SECOND, othersInSync: [FIRST, THIRD] },
    { broker: FIRST, othersInSync: [SECOND, THIRD] },
  ])
}

test('a rollout of a healthy cluster loses nothing, and keeps a majority in sync', async () => {
  await rollOut('healthy', ...(await startCluster()))
})

test('a rollout that begins while a broker copies the log waits for that broker', async () => {
  const [release, client] = await startCluster()
  await client.fill(32)
  // At this rate the copy would take more than four minutes.
  release.kubelet.beforeStart = ({ link }) => link.throttle(1_000_000)
  await release.kubectl('delete', `pvc/data-${FIRST}`, `pod/${FIRST}`, '--wait=false')
  const copying = async () =>
    (await release.cluster(release.pod(SECOND)!))?.brokers.find(({ id, isInSync }) => id === FIRST && !isInSync)
  await expect.poll(copying).toMatchObject({ role: 'member', lag: expect.toSatisfy((lag) => lag > 256) })
  release.kubelet.beforeStart = undefined

  await rollOut('while a broker copies', release, client, async () => {
    expect(await copying()).toMatchObject({ role: 'member' })
    release.pod(FIRST)!.link.throttle(Number.POSITIVE_INFINITY)
  })
})

test('a rollout that begins while a broker is down waits for that broker', async () => {
  const [release, client] = await startCluster()
  const first = release.pod(FIRST)!
  await first.crash()
  await release.untilInSync(1, 2)

  await rollOut(`while a broker is down for ${FAULT_MS / 1000} s`, release, client, () => first.recover())
})
