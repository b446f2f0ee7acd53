import { GomqError } from '@gomq/client'
import { BenchClients } from '../bench/bench-clients.js'
import type { BenchFlags, BenchKind } from '../bench/bench-flags.js'
import { BenchMonitor } from '../bench/bench-monitor.js'
import type { LoadPlan } from '../bench/bench-plan.js'
import {
  type BenchReport,
  type ConsumerReport,
  loadReport,
  type ReportContext,
  readReport,
} from '../bench/bench-report.js'
import { reportLines, reportTables } from '../bench/bench-text.js'
import { RefusedOutOfTurn } from '../bench/load.js'
import { planOf, runName } from '../bench/plan-of.js'
import { type BenchContext, type LoadOutcome, runLoad, SUBSCRIPTION_NAME } from '../bench/run-load.js'
import { runRead } from '../bench/run-read.js'
import { askBroker } from '../connecting/broker-http.js'
import { Exit, ExitCode } from '../output/exit.js'
import { Interruption } from '../output/interruption.js'
import { Notes } from '../output/notes.js'
import { print } from '../output/output.js'
import { Progress } from '../output/progress.js'
import type { GlobalOptions } from '../program/options.js'
import { isCluster } from './cluster.js'

/** The global options, with the version of gomqctl. */
export interface BenchGlobals extends GlobalOptions {
  readonly gomqctlVersion: string
}

/**
 * Runs a benchmark against a broker and prints the result: tables on a terminal, tab-separated fields in a pipe, or
 * JSON.
 * @throws GomqError  the reason why the benchmark ended early; the measurements so far are printed first
 * @throws Exit       65: a message is missing or has arrived twice; 130: Ctrl-C
 */
export async function bench(kind: BenchKind, flags: BenchFlags, globals: BenchGlobals): Promise<void> {
  const plan = planOf(kind, flags, globals)
  const notes = new Notes(process.stderr, globals.quiet)
  const now = () => performance.now()
  using interruption = new Interruption(process)
  using _ = new RefusedOutOfTurn(process)
  await using clients = new BenchClients(globals, notes)
  const context: BenchContext = {
    ...{ clients, interruption, now },
    clientIdPrefix: globals.clientId ?? `bench-${plan.kind === 'sub' ? '' : runName(plan.run)}`,
    watch: (look) => new BenchMonitor(look, new Progress(process.stderr), process.stderr, flags.interval, now),
  }
  const reportContext = (brokersInSync: number | null = null): ReportContext => ({
    gomqctlVersion: globals.gomqctlVersion,
    nodeVersion: process.version,
    reconnects: clients.reconnects,
    compression: globals.compression ?? 'none',
    brokersInSync,
  })
  if (plan.kind === 'sub') {
    const outcome = await runRead(plan, context)
    await printReport(readReport(plan, outcome, reportContext()), globals)
    if (outcome.failure !== undefined) throw outcome.failure
  } else {
    const outcome = await runLoad(plan, context)
    const report = loadReport(plan, outcome, reportContext(await brokersInSync(outcome, globals)))
    await printReport(report, globals)
    remarks(plan, outcome, globals, notes)
    if (outcome.failure !== undefined) throw outcome.failure
    if (!outcome.isInterrupted) checkDeliveries(plan, report, notes)
  }
  if (interruption.exitCode !== undefined) throw new Exit(interruption.exitCode)
}

async function printReport(report: BenchReport, { json }: GlobalOptions): Promise<void> {
  const text = json ? JSON.stringify(report) : process.stdout.isTTY ? reportTables(report) : reportLines(report)
  await print(`${text}\n`)
}

/** Number of brokers in sync, from the broker's HTTP API. Null if it is unknown. */
async function brokersInSync(outcome: LoadOutcome, globals: GlobalOptions): Promise<number | null> {
  if (!outcome.producers.some(({ durabilities }) => durabilities.has('replicated'))) return null
  try {
    const answer = await askBroker(globals, '/v1/cluster')
    // The default HTTP address may belong to another cluster.
    if (!isCluster(answer) || answer.leaderId !== outcome.broker?.id) return null
    return answer.brokers.filter(({ isInSync }) => isInSync === true).length
  } catch (error) {
    if (error instanceof GomqError) return null
    throw error
  }
}

function remarks(plan: LoadPlan, outcome: LoadOutcome, { topic }: GlobalOptions, notes: Notes): void {
  for (const clientId of outcome.leftSubscriptions)
    notes.warn(
      `the durable subscription '${SUBSCRIPTION_NAME}' of client '${clientId}' could not be removed; it expires within an hour`,
    )
  if (topic.length === 0 && plan.qos > 0)
    notes.hint(
      "the published messages stay in the broker's log; remove them with gomqctl policy set 'bench/#' --max-age 1h",
    )
}

/**
 * @throws Exit  65: not every message has arrived exactly once. With QoS 0 only repeated messages count, because
 *   messages may be lost
 */
function checkDeliveries({ qos }: LoadPlan, report: BenchReport, notes: Notes): void {
  const consumers = (report.received?.consumers ?? []) as readonly ConsumerReport[]
  const missing = consumers.reduce((sum, each) => sum + (each.missing ?? 0), 0)
  const doubled = consumers.reduce((sum, each) => sum + each.doubled, 0)
  if ((qos === 0 || missing === 0) && doubled === 0) return
  notes.warn(`not every message arrived exactly once: ${missing} missing, ${doubled} doubled`)
  throw new Exit(ExitCode.DATA)
}
