import { setTimeout as sleep } from 'node:timers/promises'
import { type BrokerInfo, type ClusterInfo, countsAsInSync, REPLICAS_MAX } from '@gomq/api'
import { GomqError } from '@gomq/client'
import { type Command, Option } from 'commander'
import { ask, isObjectList, noBroker } from '../connecting/admin.js'
import { Exit, ExitCode } from '../output/exit.js'
import { printable } from '../output/format.js'
import { type Columns, cellOf, pageText } from '../output/lists.js'
import { print } from '../output/output.js'
import { yesOrNo } from '../output/table.js'
import { roundDurationText } from '../output/units.js'
import { type AdminRun, addAdminCommand } from '../program/command.js'
import { parseAgeMs, parseCount } from '../program/options.js'
import { addScrub } from './topics/erase.js'

/** Most alerts that are printed. */
const ALERTS_MAX = 20

/** Pause between two attempts of `cluster set --wait`. */
const RESIZE_AGAIN_MS = 1000

/** How often, and after which pause, `--strict` asks again while the broker does not know the state of etcd. */
const ETCD_RETRIES_MAX = 60
const ETCD_AGAIN_MS = 250

/** Adds `cluster`. */
export function addCluster(program: Command): void {
  const cluster = addAdminCommand(program, 'cluster', {
    operation: 'getCluster',
    description: 'print the brokers of the cluster and their lag',
    summary: 'the state of the broker or the cluster',
    help: `
Examples:
  gomqctl cluster --connect b2:9000                       any broker: followers ask the leader
  gomqctl cluster --json | jq -r .leaderId
  gomqctl pub -c b1:9000,b2:9000,b3:9000 -t t hello       finds the leader by itself

LAG: offsets behind the end of the leader's log. IN SYNC: this broker has all acknowledged messages
and may lead. EPOCH and HIGH WATERMARK are those of the cluster. stderr lists alerts, such as
a stuck cluster or a queue without a worker. Exits with 75 if no publish is stored.
`,
    action: async (run, { strict }: { strict?: boolean }) => {
      const cluster = await run.call({})
      await printCluster(cluster, run)
      const isSound = await warnOfAlerts(cluster, run, strict)
      if (strict && !isSound) throw new Exit(ExitCode.TEMPORARY)
    },
  }).option('--strict', 'also exit with 75 if a broker or a member of etcd is missing, or etcd has an alarm')
  addAdminCommand(cluster, 'set', {
    operation: 'resizeCluster',
    description: 'change the number of replicas without downtime',
    help: `
Examples:
  gomqctl cluster set --replicas 5
  gomqctl cluster set --replicas 5 --wait 30m             while the new brokers start and copy

Start the new brokers first, and wait until their LAG is 0. If fewer brokers should keep
the log, stop the extra brokers afterwards.
`,
    action: async (run, { replicas, wait }: { replicas: number; wait?: number }) => {
      const cluster = await (wait === undefined ? run.call({ replicas }) : resizeWithin(run, replicas, wait))
      await printCluster(cluster, run, `replicas: ${replicas}`)
    },
  })
    .addOption(
      new Option('--replicas <count>', 'number of brokers that keep the log')
        .argParser(parseCount)
        .makeOptionMandatory(),
    )
    .option('--wait <duration>', 'keep retrying for this long if the cluster is not ready', parseAgeMs)
  addScrub(cluster)
}

/**
 * Tries to change the number of brokers until the cluster accepts it, and stores publishes.
 * @throws Exit  75: the time is over
 */
async function resizeWithin(
  { call, reporter }: AdminRun<'resizeCluster'>,
  replicas: number,
  waitMs: number,
): Promise<ClusterInfo> {
  const untilMs = performance.now() + waitMs
  for (let lastReported = ''; ; await sleep(RESIZE_AGAIN_MS)) {
    try {
      const cluster = await call({ replicas })
      if (!isCluster(cluster) || cluster.publishes !== 'waiting' || performance.now() >= untilMs) return cluster
    } catch (error) {
      if (!(error instanceof GomqError)) throw error
      // A valid number is refused only while brokers are missing, or have not joined the cluster.
      const isEarly = error.code === 'INVALID_ARGUMENT' && replicas >= 1 && replicas <= REPLICAS_MAX
      if (!isEarly && !error.retriable) throw error
      if (error.message !== lastReported) reporter.warn(printable(error.message))
      lastReported = error.message
      if (performance.now() >= untilMs) throw new Exit(ExitCode.TEMPORARY)
    }
  }
}

/** Whether an answer has the form of a cluster. Another server may listen at the address. */
export function isCluster(answer: ClusterInfo | null): boolean {
  const isText = (value: unknown) => value === null || typeof value === 'string'
  return answer !== null && isObjectList(answer.brokers) && isText(answer.leaderId) && isText(answer.trouble)
}

/** @throws Exit  75: the cluster stores no publishes now, for example because it has no leader */
async function printCluster(
  cluster: ClusterInfo,
  { globals, reporter }: Pick<AdminRun<'getCluster'>, 'globals' | 'reporter'>,
  change?: string,
): Promise<void> {
  if (!isCluster(cluster)) throw noBroker(globals, 'it shows no cluster')
  await print(`${globals.json ? JSON.stringify(cluster) : pageText(columnsOf(cluster), cluster.brokers, false)}\n`)
  if (change !== undefined) reporter.report(change)
  const { trouble, leaderId, publishes } = cluster
  if (trouble !== null) reporter.warn(printable(trouble))
  if (leaderId !== null && publishes === 'taken') return
  if (trouble === null) reporter.warn('nobody leads')
  throw new Exit(ExitCode.TEMPORARY)
}

/** @returns whether it is known that no trouble is about the cluster */
async function warnOfAlerts(
  { trouble }: ClusterInfo,
  { globals, reporter }: AdminRun<'getCluster'>,
  isStrict = false,
): Promise<boolean> {
  try {
    let answer = await ask(globals, 'getTroubles', {})
    for (let left = ETCD_RETRIES_MAX; isStrict && answer.isEtcdUnknown && left > 0; left--) {
      await sleep(ETCD_AGAIN_MS)
      answer = await ask(globals, 'getTroubles', {})
    }
    const { troubles, count, isLimited, isEtcdUnknown } = answer
    if (isStrict && isEtcdUnknown) reporter.warn('no member of etcd has told the broker its state; check etcd')
    for (const { kind, text } of troubles.slice(0, ALERTS_MAX))
      if ((kind !== 'cluster' && kind !== 'noFailover') || trouble === null) reporter.warn(printable(text))
    if (count > ALERTS_MAX) reporter.warn(`and ${count - ALERTS_MAX} more; the console lists them`)
    return !isLimited && !isEtcdUnknown && !troubles.some(({ subject }) => subject === 'cluster')
  } catch (error) {
    if (!(error instanceof GomqError)) throw error
    reporter.warn(`the alerts are not known: ${printable(error.message)}`)
    return false
  }
}

function columnsOf({ epoch, highWatermark, featureLevel }: ClusterInfo): Columns<BrokerInfo> {
  return [
    ['ID', ({ id }) => id],
    ['ROLE', ({ role }, isTable) => (isTable && role === 'member' ? 'follower' : role)],
    ['EPOCH', () => epoch],
    ['LOG END', ({ logEndOffset }) => logEndOffset],
    ['HIGH WATERMARK', () => highWatermark],
    ['LAG', ({ lag }) => lag],
    ['IN SYNC', (broker) => yesOrNo(countsAsInSync(broker))],
    ['TCP', ({ addresses }) => addresses?.tcp, hasAddresses],
    ['HTTP', ({ addresses }) => addresses?.http, hasAddresses],
    ['REPLICATION', ({ addresses }) => addresses?.replication, hasAddresses],
    // The clocks of two machines may differ.
    ['UPTIME', ({ startedAtMs }) => cellOf(startedAtMs, (ms) => roundDurationText(Math.max(0, Date.now() - ms)))],
    ['VERSION', ({ version }) => version],
    [
      'FEATURE LEVEL',
      ({ featureLevelMax, featureLevelHeld }, isTable) => {
        const held = featureLevelHeld === undefined || !isTable ? '' : ` (held at ${featureLevelHeld})`
        return featureLevel == null ? undefined : cellOf(featureLevelMax, (max) => `${featureLevel} of ${max}${held}`)
      },
    ],
  ]
}

/** A broker without a cluster reports no addresses. A pipe gets the fields all the same. */
function hasAddresses({ addresses }: BrokerInfo, isTable: boolean): boolean {
  return !isTable || Boolean(addresses)
}
