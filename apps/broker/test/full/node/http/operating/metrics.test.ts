import { describe, expect, test } from 'vitest'
import {
  GROUP_METRICS,
  GROUPS_LISTED_MAX,
  measuredNames,
} from '../../../../../src/node/http/operating/group-metrics.js'
import { METRICS, Metrics } from '../../../../../src/node/http/operating/metrics.js'
import { startBroker } from '../../../../harness/broker-process.js'
import { GroupConsumer } from '../../../../harness/group-consumer.js'
import { publish } from '../../../../harness/http-client.js'
import { MqttTestClient } from '../../../../harness/mqtt-client.js'

/** The names and values of all samples, without the comment lines. */
function samplesOf(text: string): Map<string, number> {
  const lines = text.split('\n').filter((line) => line !== '' && !line.startsWith('#'))
  return new Map(
    lines.map((line) => {
      const at = line.lastIndexOf(' ')
      return [line.slice(0, at), Number(line.slice(at + 1))]
    }),
  )
}

describe('GET /metrics', () => {
  test('has every number of the broker under its own name, and those of the process', async () => {
    const started = await startBroker()
    const { broker } = started
    const answer = await fetch(`http://127.0.0.1:${started.http!.port}/metrics`)
    expect([answer.status, answer.headers.get('content-type')]).toEqual([
      200,
      'text/plain; version=0.0.4; charset=utf-8',
    ])
    const text = await answer.text()
    const samples = samplesOf(text)
    for (const [stat, value] of Object.entries(broker.stats)) {
      expect(METRICS, 'a statistic without a metric').toHaveProperty(stat)
      const { name, isByProtocol } = METRICS[stat as keyof typeof METRICS]!
      const sum = ['native', 'mqtt', 'http'].reduce((sum, of) => sum + samples.get(`${name}{protocol="${of}"}`)!, 0)
      if (stat === 'highWatermark' || stat === 'clients') expect(isByProtocol ? sum : samples.get(name)).toBe(value)
      else expect(isByProtocol ? sum : samples.get(name), name).toEqual(expect.any(Number))
      expect(text).toContain(`# TYPE ${name} ${name.endsWith('_total') ? 'counter' : 'gauge'}`)
    }
    expect(samples.get('process_resident_memory_bytes')).toBeGreaterThan(0)
    expect(
      [...samples.keys()].filter((name) => name.startsWith('gomq_cluster')),
      'of a broker alone',
    ).toEqual([])
  })

  test('has the state of the cluster, and how far each broker is behind', async () => {
    const stats = {
      clusterRole: 2,
      epoch: 7,
      logEndOffset: 120,
      elections: 3,
      inSyncBrokers: 2,
      'lag.b2': 0,
      'lag.b3': 40,
    }
    const samples = samplesOf(await new Metrics().text(stats, {}))
    expect(Object.fromEntries([...samples].filter(([name]) => /^gomq_(?!build)/.test(name)))).toEqual({
      gomq_log_end_offset: 120,
      gomq_cluster_role: 2,
      gomq_cluster_epoch: 7,
      gomq_elections_total: 3,
      gomq_in_sync_brokers: 2,
      'gomq_replica_lag{broker="b2"}': 0,
      'gomq_replica_lag{broker="b3"}': 40,
    })
  })

  test('has the work of each consumer group, now and since the broker became the leader', async () => {
    const { broker, http, tcp } = await startBroker()
    const consumer = await GroupConsumer.join(tcp.port, 'g', { filters: ['jobs'], retry: { delaysMs: [60_000] } })
    for (const body of ['1', '2', '3', '4']) await publish({ http }, { topic: 'jobs', body })
    const [first, second, third] = await consumer.take(4)
    await consumer.settle([first!])
    await consumer.settle([second!], 'retry')
    await consumer.settle([third!], 'dead')
    await expect.poll(() => broker.listing.group('g')!.dead).toBe(1)
    const samples = samplesOf(await (await fetch(`http://127.0.0.1:${http!.port}/metrics`)).text())
    const groups = [...samples].filter(([name]) => name.endsWith('{group="g"}'))
    expect(Object.fromEntries(groups.map(([name, value]) => [name.replace('{group="g"}', ''), value]))).toEqual({
      gomq_group_oldest_in_work_seconds: expect.any(Number),
      gomq_group_behind_seconds: expect.any(Number),
      gomq_group_work_seconds_total: expect.any(Number),
      ...{ gomq_group_members: 1, gomq_group_lag: 0, gomq_group_lag_min: 0, gomq_group_lag_seconds: 0 },
      ...{ gomq_group_in_work: 1, gomq_group_at_risk: 0, gomq_group_missed_messages: 0 },
      ...{ gomq_group_waiting: 1, gomq_group_dead_messages: 1, gomq_group_window_full: 0, gomq_group_paused: 0 },
      ...{ gomq_group_handed_out_total: 4, gomq_group_done_total: 1, gomq_group_failed_total: 2 },
      gomq_group_dead_letters_total: 1,
      gomq_group_cost_total: 0,
    })
    consumer.close()
  })

  test('counts messages by protocol, and refusals and lost clients by their reason', async () => {
    const broker = await startBroker(['--mqtt', '127.0.0.1:0', '--count-topics', 'jobs,other/#'])
    const consumer = await GroupConsumer.join(broker.tcp.port, 'g', { filters: ['jobs'] })
    const device = await MqttTestClient.connect(broker)
    await device.client.publishAsync('jobs', 'by mqtt', { qos: 1 })
    await publish(broker, { topic: 'jobs', body: 'by http' })
    await publish(broker, { topic: 'others', body: 'once', dedupeId: 'a' })
    expect((await publish(broker, { topic: '#', body: 'refused' })).status).toBe(400)
    await consumer.take(2)
    device.client.stream.destroy()
    const metrics = async () =>
      Object.fromEntries(samplesOf(await (await fetch(`http://127.0.0.1:${broker.http!.port}/metrics`)).text()))
    await expect.poll(metrics).toMatchObject({
      'gomq_messages_published_total{protocol="mqtt"}': 1,
      'gomq_messages_published_total{protocol="http"}': 2,
      'gomq_messages_published_total{protocol="native"}': 0,
      'gomq_messages_delivered_total{protocol="native"}': 2,
      'gomq_clients{protocol="native"}': 1,
      'gomq_topic_messages_total{filter="jobs"}': 2,
      'gomq_topic_messages_total{filter="other/#"}': 0,
      'gomq_refusals_total{code="INVALID_TOPIC"}': 1,
      'gomq_clients_lost_total{reason="gone"}': 1,
      gomq_publish_duration_seconds_count: 3,
      'gomq_publish_duration_seconds_bucket{le="+Inf"}': 3,
      gomq_group_wait_seconds_count: 2,
    })
    consumer.close()
  })

  test('has a limited number of groups', async () => {
    const started = await startBroker()
    const { broker } = started
    await broker.command(({ groups }, nowMs) => {
      for (let i = 0; i <= GROUPS_LISTED_MAX; i++) groups.put(`g${i}`, { filters: ['a'] }, undefined, nowMs)
    })
    expect(await measuredNames(broker)).toHaveLength(GROUPS_LISTED_MAX)
  })

  test('has the name and description of each metric once', () => {
    const metrics = [...Object.values(METRICS), ...GROUP_METRICS]
    const names = metrics.map(({ name }) => name)
    expect(new Set(names).size).toBe(names.length)
  })
})
