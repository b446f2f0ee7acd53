import { execFileSync, fork } from 'node:child_process'
import { once } from 'node:events'
import { cpSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { withSlowDisk } from '../../servers/delays.js'
import { usageOf } from '../../servers/process-usage.js'
import { median, toThreeDigits } from '../../statistics.js'
import { CLIENT_URL } from '../../systems/gomq-build.js'
import { BrokerRun } from '../broker-run.js'
import { filledDirectory, temporaryDirectory } from '../data-directory.js'
import type { Row, StateContext } from '../state-context.js'
import { fillBacklogs, PAYLOAD, replayRate, workRate } from './backlogs.js'
import { JOB_PEERS, type Peer, REPLAY_PEERS } from './peers.js'

const { connect } = (await import(CLIENT_URL)) as typeof import('@gomq/client')

const [WARM_UP_ADDS, IDLE_ADDS, ADD_GAP_MS] = [1_000, 200, 2]

interface Case {
  readonly work: string
  /** Undefined: a replay. */
  readonly queue?: string
  readonly peers: readonly Peer[]
}

const REPLAY: Case = { work: 'replay of a topic', peers: REPLAY_PEERS }
const CASES: readonly Case[] = [
  REPLAY,
  { work: 'plain jobs', queue: 'plain', peers: JOB_PEERS },
  { work: 'jobs of 40 keys', queue: 'keys', peers: JOB_PEERS },
  { work: 'jobs of 100 tenants', queue: 'tenants', peers: JOB_PEERS },
]

/** Measures readers after a restart, on a log that was written one message at a time. */
export function coldBacklog(context: StateContext): Promise<Row[]> {
  return measure(context, CASES, true)
}

/** Only the replay of {@link coldBacklog}, for backlogs whose jobs would take minutes. */
export async function longReplay(context: StateContext): Promise<Row[]> {
  return (await measure(context, [REPLAY], false)).map((row) => ({ ...row, messages: context.entries }))
}

async function measure(context: StateContext, cases: readonly Case[], timesAdds: boolean): Promise<Row[]> {
  const { workDirectory, entries, runs, readMs, onProgress } = context
  const peers = [...new Set(cases.flatMap((each) => each.peers))].filter(
    ({ system }) => context.peers?.some((name) => system.name.startsWith(name)) ?? true,
  )
  const missing = peers.flatMap(({ system }) => system.missing(context.mayInstall) ?? [])
  if (missing.length > 0) return missing.map((reason) => ({ missing: reason }))
  using filled = await filledDirectory(context, ({ address }) =>
    fillBacklogs(address, entries, (share) => onProgress('filling', share)),
  )
  const figures: Record<string, number[]> = {}
  const note = (name: string, figure: number) => (figures[name] ??= []).push(figure)
  for (let run = 0; run < runs; run++) {
    onProgress('reading', run / runs)
    using copy = temporaryDirectory(context)
    cpSync(filled.path, copy.path, { recursive: true })
    // Otherwise the broker's syncs would wait for the copy.
    execFileSync('sync')
    const restart = () => withSlowDisk(workDirectory, 'read', readMs, () => BrokerRun.start(copy.path))
    for (const { work, queue } of cases) {
      await using broker = await restart()
      const { address, pid } = broker
      const { cpuSec } = usageOf([pid])
      note(work, await (queue ? workRate(address, queue, entries) : replayRate(address, ['orders'], entries)))
      note(`CPU of ${work}`, (1e6 * (usageOf([pid]).cpuSec - cpuSec)) / entries)
    }
    for (const peer of peers) note(peer.system.name, await peerRate(peer, context))
    if (!timesAdds) continue
    await using broker = await restart()
    const { idleMs, busyMs } = await addTimes(broker.address, entries)
    note('idle broker', idleMs)
    note('add', busyMs)
  }
  const middle = (name: string) => toThreeDigits(median(figures[name]!))
  const beside = (ours: string, other: string) => ({
    beside: other,
    theirs: middle(other),
    ratio: toThreeDigits(median(figures[ours]!.map((figure, run) => figure / figures[other]![run]!))),
  })
  const rates = cases.flatMap(({ work, peers: own }) => {
    const row = { work, unit: '1/s', gomq: middle(work), 'broker CPU us': middle(`CPU of ${work}`) }
    const measured = own.filter((peer) => peers.includes(peer))
    return measured.length === 0 ? [row] : measured.map(({ system }) => ({ ...row, ...beside(work, system.name) }))
  })
  if (!timesAdds) return rates
  return [...rates, { work: 'add during a replay', unit: 'ms', gomq: middle('add'), ...beside('add', 'idle broker') }]
}

async function peerRate({ system, rate }: Peer, { workDirectory, entries }: StateContext): Promise<number> {
  const server = await system.start(workDirectory)
  return rate(server.address, entries).finally(() => server.stop())
}

/** The median time of an `add` to another queue, before and during a replay of all topics. */
async function addTimes(address: string, entries: number): Promise<{ idleMs: number; busyMs: number }> {
  await using mq = await connect(`gomq://${address}`)
  const queue = mq.queue('other')
  const medianWhile = async (goesOn: (count: number) => boolean) => {
    const times: number[] = []
    for (; goesOn(times.length); await sleep(ADD_GAP_MS)) {
      const startMs = performance.now()
      await queue.add(PAYLOAD)
      times.push(performance.now() - startMs)
    }
    return median(times)
  }
  for (let n = 0; n < WARM_UP_ADDS; n++) await queue.add(PAYLOAD)
  const idleMs = await medianWhile((count) => count < IDLE_ADDS)
  const replayer = fork(new URL('./replayer.js', import.meta.url), [address, String(entries)])
  process.once('exit', () => replayer.kill())
  await Promise.race([once(replayer, 'message'), once(replayer, 'exit')])
  const busyMs = await medianWhile(() => replayer.exitCode === null && replayer.signalCode === null)
  if (replayer.exitCode !== 0) throw new Error('the replay has failed')
  return { idleMs, busyMs }
}
