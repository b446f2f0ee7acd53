import { readFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { connect, type GomqClient } from '@gomq/client'
import { expect, test } from 'vitest'
import { CertificateAuthority } from '../../support/clients/certificates.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { etcdMissing } from '../../support/processes/etcd-process.js'
import { PrometheusProcess, prometheusMissing } from '../../support/processes/prometheus-process.js'

interface Dashboard {
  readonly panels: readonly { readonly title: string; readonly targets: readonly { readonly expr: string }[] }[]
}

const DASHBOARD = JSON.parse(
  readFileSync(new URL('../../../../ops/dashboard.json', import.meta.url), 'utf8'),
) as Dashboard
const POLLING = { interval: 100 }

test('Prometheus sees each alert of a broker start and end', async ({ skip }) => {
  skip(prometheusMissing !== undefined, prometheusMissing)
  using authority = new CertificateAuthority()
  const { cert, key } = authority.issue('broker', { untilDays: 1 })
  const args = ['--tls-cert', cert, '--tls-key', key, '--http-plain', '127.0.0.1:0']
  await using broker = await BrokerProcess.start({ args })
  const url = broker.httpPlainUrl!
  const http = url.replace('http://', '')
  await using prometheus = await PrometheusProcess.start([http])
  const alerts = () => prometheus.alerts()
  await expect.poll(alerts, POLLING).toEqual(['GomqCertificateExpires'])

  authority.issue('broker', { untilDays: 30 })
  process.kill(broker.pid, 'SIGHUP')
  await expect.poll(alerts, POLLING).toEqual([])

  await send(url, 'PUT', '/v1/groups', { name: 'mail', filters: ['jobs'], maxAttempts: 1 })
  await send(url, 'POST', '/pub', { topic: 'jobs', body: 'fails' })
  await expect.poll(alerts, POLLING).toEqual(expect.arrayContaining(['GomqGroupBehind', 'GomqGroupStuck']))

  await using mq = await connect(broker.url, { tls: { ca: readFileSync(authority.ca, 'utf8') } })
  mq.worker('jobs', { group: 'mail' }, async () => {
    throw new Error('no such user')
  })
  await expect.poll(alerts, POLLING).toContain('GomqDeadLetters')
  await expect.poll(alerts, POLLING).toEqual([])

  const publishing = setInterval(() => void send(url, 'POST', '/pub', { topic: 'others', body: 'x' }), 100)
  await expect.poll(alerts, POLLING).toEqual(['GomqPublishSlow'])
  clearInterval(publishing)
  await expect.poll(alerts, POLLING).toEqual([])

  process.kill(broker.pid, 'SIGSTOP')
  await expect.poll(alerts, POLLING).toEqual(['GomqBrokerDown', 'GomqNoLeader'])
  await broker.kill()
  const samePort = [...args.slice(0, -1), http]
  await broker.restart({ args: [...samePort, '--disk-reserve-bytes', '1024GiB'] })
  await expect.poll(alerts, POLLING).toEqual(['GomqDiskFullSoon', 'GomqPublishesRefused'])
  await broker.restart({ args: samePort })
  await expect.poll(alerts, POLLING).toEqual([])
})

test('Prometheus sees that members are lost and come back, and has data for every panel of the dashboard', async ({
  skip,
}) => {
  skip(prometheusMissing !== undefined, prometheusMissing)
  skip(etcdMissing !== undefined, etcdMissing)
  await using cluster = await ClusterProcesses.start()
  await using prometheus = await PrometheusProcess.start(cluster.brokers.map(({ httpUrl }) => httpUrl.slice(7)))
  const [member, second] = cluster.others(await cluster.leader())
  await member!.kill()
  await expect.poll(() => prometheus.alerts(), POLLING).toEqual(['GomqBrokerDown', 'GomqCopyMissing'])
  await second!.kill()
  await expect.poll(() => prometheus.alerts(), POLLING).toContain('GomqNothingStored')
  await Promise.all([member!.restart(), second!.restart()])
  // The first group of a cluster needs all brokers.
  await cluster.settled()
  await expect.poll(() => prometheus.alerts(), POLLING).toEqual([])

  await using _ = somethingOfEverything(await cluster.leader())
  for (const { title, targets } of DASHBOARD.panels)
    for (const { expr } of targets)
      await expect
        .poll(() => prometheus.seriesOf(expr), { ...POLLING, message: `${title}: ${expr}` })
        .toBeGreaterThan(0)
})

/** Until it is disposed: a worker that often fails, scheduled jobs, refused requests, and clients with one id. */
function somethingOfEverything({ url, httpUrl }: BrokerProcess): AsyncDisposable {
  const clients: GomqClient[] = []
  const join = async (clientId: string) => {
    const mq = await connect(url, { clientId })
    clients.push(mq)
    return mq
  }
  const works = join('mailer').then((mq) =>
    mq.worker('jobs', { group: 'mail', maxAttempts: 2, retry: { delaysMs: [1000] } }, async ({ text }) => {
      await delay(200)
      if (text === 'fails') throw new Error('no such user')
    }),
  )
  const queued = join('exporter').then((mq) => {
    const queue = mq.queue('exports')
    queue.work(() => delay(700))
    return queue.schedule('often', { everyMs: 1000 }, 'x')
  })
  const timer = setInterval(() => {
    for (const body of ['fails', 'works']) void send(httpUrl, 'POST', '/pub', { topic: 'jobs', body })
    void send(httpUrl, 'POST', '/pub', { topic: 'jobs/#', body: 'refused' })
    void join('twin')
  }, 500)
  return {
    [Symbol.asyncDispose]: async () => {
      clearInterval(timer)
      await Promise.all([works, queued])
      await Promise.all(clients.map((mq) => mq.close()))
    },
  }
}

async function send(url: string, method: string, path: string, body: object): Promise<void> {
  await fetch(url + path, { method, headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) })
}
