import { GomqError } from '@gomq/client'
import type { Command } from 'commander'
import { BenchClients } from '../bench/bench-clients.js'
import type { BenchFlags, BenchKind } from '../bench/bench-flags.js'
import { BenchMonitor } from '../bench/bench-monitor.js'
import { benchOptions } from '../bench/bench-options.js'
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
import { ask } from '../connecting/admin.js'
import { globalsOf } from '../connecting/globals.js'
import { checkSameBroker } from '../connecting/same-broker.js'
import { Exit, ExitCode } from '../output/exit.js'
import { Interruption } from '../output/interruption.js'
import { print } from '../output/output.js'
import { Progress } from '../output/progress.js'
import { Reporter } from '../output/reporter.js'
import { ownVersion } from '../own-version.js'
import { type About, addCommand } from '../program/command.js'
import type { GlobalOptions } from '../program/options.js'
import { isCluster } from './cluster.js'

/** Adds `bench`. */
export function addBench(program: Command): void {
  const parent = addCommand(program, 'bench', {
    description: "measure a broker's throughput and latency for messages",
    needs: null,
    help: `
Examples:
  gomqctl bench pub                                       acknowledged messages per second, for 10 s
  gomqctl bench latency --rate 2000 --json

This measures messages, not jobs. Compare results only on the same machine and at the same level of
acknowledgement (none, synced or replicated). The default QoS is 1. Without --rate, latency is
mostly time spent behind other messages; use 'bench latency' to see the broker's own delay.
gomqctl uses one core. If that is saturated, run several benchmarks at once and add up the rates.
Ctrl-C prints the results so far.

Without --topic, messages go to a new topic under bench/. They stay in the log until you delete the
topic or set a policy: gomqctl policy set 'bench/#' --max-age 1h. Subscriptions are removed at the
end, or expire after an hour if gomqctl is killed.
`,
  })
  const add = (kind: BenchKind, about: About) => {
    const command = addCommand(parent, kind, { ...about, uses: ['topic', 'qos', 'retain', 'session'] }).action(
      (flags: BenchFlags) => {
        const globals = globalsOf(program)
        // A measurement without acknowledgements is rarely wanted, so the default here is QoS 1.
        const qos = program.getOptionValueSource('qos') === 'default' ? 1 : globals.qos
        return bench(kind, flags, { ...globals, qos })
      },
    )
    for (const option of benchOptions(kind)) command.addOption(option)
  }
  add('pub', {
    description: 'publish, and measure the rate of acknowledgements and how long they take',
    needs: 'publish to the topic',
    help: `
Examples:
  gomqctl bench pub -n 100000 --size 1KiB
  gomqctl bench pub --window 1                            each message waits for the one before
  gomqctl bench pub --producers 4 --topics 10 --duration 30s --interval 1s

gomqctl prints what an acknowledgement means: synced to the broker's disk, or to the disks of all
brokers in sync. With --qos 0 there are no acknowledgements. Latencies count from the publish, with
--rate from the planned time. All messages have the same random bytes, so --compression makes them
much smaller than real data. The messages stay in the broker's log: --messages times --size.
`,
  })
  add('sub', {
    description: 'read stored or new messages of topics, and measure the rate',
    needs: 'subscribe to the topics',
    help: `
Examples:
  gomqctl -t 'orders/#' bench sub --from earliest         the stored messages, to the end
  gomqctl -t 'orders/#' bench sub --duration 30s          new messages

Needs a topic, and changes nothing in it. --messages counts for each consumer. The measurement of
stored messages begins with the subscription, that of new messages with the first one.
`,
  })
  add('e2e', {
    description: 'publish and consume, both acknowledged, and check that every message arrives exactly once',
    needs: 'publish and subscribe to the topic',
    help: `
Examples:
  gomqctl bench e2e -n 100000 --consumers 3
  gomqctl bench e2e --rate 5000 --duration 1m --json

Consumers are durable subscriptions that acknowledge, with --qos 0 ordinary ones. Exits with 65 if a
consumer misses a message or gets one twice. QoS 0 may lose messages: gomqctl only prints how many.
Without --rate the window is always full, and latencies are mostly the time that a message waits.
`,
  })
  add('latency', {
    description: 'publish at a steady rate, and measure the time to acknowledgement and delivery',
    needs: 'publish and subscribe to the topic',
    help: `
Examples:
  gomqctl bench latency                                   1000 messages a second, for 10 s
  gomqctl bench latency --rate 100 --size 10KiB --duration 1m

Each message has a planned time, and its latency counts from that time: if the broker stalls, all
messages that it delays show it. gomqctl sends all messages that are due within --duration, however
late. 'sent late by' says how late gomqctl itself was, which is part of every latency: about a
millisecond, the resolution of a timer. --precise is more exact if a core is idle.
`,
  })
}

/**
 * Runs a benchmark against a broker and prints the result: tables on a terminal, tab-separated fields in a pipe, or
 * JSON.
 * @throws GomqError  the reason why the benchmark ended early; the measurements so far are printed first
 * @throws Exit       65: a message is missing or has arrived twice; 130: Ctrl-C
 */
async function bench(kind: BenchKind, flags: BenchFlags, globals: GlobalOptions): Promise<void> {
  const plan = planOf(kind, flags, globals)
  const reporter = new Reporter(process.stderr, globals.quiet)
  await checkSameBroker(globals, reporter)
  const now = () => performance.now()
  using interruption = new Interruption(process)
  using _ = new RefusedOutOfTurn(process)
  await using clients = new BenchClients(globals, reporter)
  const context: BenchContext = {
    clients,
    interruption,
    now,
    clientIdPrefix: globals.clientId ?? `bench-${plan.kind === 'sub' ? '' : runName(plan.run)}`,
    watch: (readProgress) =>
      new BenchMonitor(readProgress, new Progress(process.stderr), process.stderr, flags.interval, now),
  }
  const reportContext = (brokersInSync: number | null = null): ReportContext => ({
    gomqctlVersion: ownVersion(),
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
    remarks(plan, outcome, globals, reporter)
    if (outcome.failure !== undefined) throw outcome.failure
    if (!outcome.isInterrupted) checkDeliveries(plan, report, reporter)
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
    const answer = await ask(globals, 'getCluster', {})
    // The HTTP address may belong to another cluster.
    if (!isCluster(answer) || answer.leaderId !== outcome.broker?.id) return null
    return answer.brokers.filter(({ isInSync }) => isInSync).length
  } catch (error) {
    if (error instanceof GomqError) return null
    throw error
  }
}

function remarks(plan: LoadPlan, outcome: LoadOutcome, { topic }: GlobalOptions, reporter: Reporter): void {
  for (const clientId of outcome.leftSubscriptions)
    reporter.warn(
      `the durable subscription '${SUBSCRIPTION_NAME}' of client '${clientId}' could not be removed; it expires within an hour`,
    )
  if (topic.length === 0 && plan.qos > 0)
    reporter.hint(
      "the published messages stay in the broker's log; remove them with gomqctl policy set 'bench/#' --max-age 1h",
    )
}

/**
 * @throws Exit  65: not every message has arrived exactly once. With QoS 0 only repeated messages count, because
 *   messages may be lost
 */
function checkDeliveries({ qos }: LoadPlan, report: BenchReport, reporter: Reporter): void {
  const consumers = (report.received?.consumers ?? []) as readonly ConsumerReport[]
  const missing = consumers.reduce((sum, each) => sum + (each.missing ?? 0), 0)
  const doubled = consumers.reduce((sum, each) => sum + each.doubled, 0)
  if ((qos === 0 || missing === 0) && doubled === 0) return
  reporter.warn(`not every message arrived exactly once: ${missing} missing, ${doubled} doubled`)
  throw new Exit(ExitCode.DATA)
}
