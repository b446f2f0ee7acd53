import type { Erasure, ScrubStatus } from '@gomq/api'
import { GomqError, groupOfQueue, jobIdIn } from '@gomq/protocol'
import { clearInterval, setInterval, sleep } from '@gomq/protocol/node'
import type { Command } from 'commander'
import { ask } from '../../connecting/admin.js'
import { usageError } from '../../output/exit.js'
import { printable, timeText } from '../../output/format.js'
import { print } from '../../output/output.js'
import { rowsText } from '../../output/table.js'
import { addAdminCommand } from '../../program/command.js'
import { parseOffsetOrJob, withOffsets } from '../../program/job-ids.js'
import { type GlobalOptions, parseEach, parseFilter, parseQueueName } from '../../program/options.js'
import { makeChange } from '../../program/planned-change.js'

/** Milliseconds between two requests while `--wait` waits. */
const CHECK_MS = 250

/** Milliseconds between two requests about the progress of an erasure. */
const PROGRESS_MS = 2_000

const STAGE_TEXTS: Partial<Record<Erasure['stage'], string>> = {
  log: 'erasing in the log',
  archive: 'the log is done; searching the archive',
  objects: 'the log is done; writing the objects of the archive again',
  disks: 'getting the bytes out of the files of all brokers',
}

/** Adds `topics erase` and `topics erasures`. */
export function addErase(topics: Command): void {
  addAdminCommand(topics, 'erase', {
    operation: 'eraseMessages',
    previews: 'and asks',
    summary: 'erase single messages',
    description: 'erase messages permanently, with their dead letters, delayed copies and recorded errors',
    help: `
Examples:
  gomqctl topics erase 'orders/#' --key customer-7 --dry-run   count the messages with this key
  gomqctl topics erase 'orders/#' --key customer-7
  gomqctl topics erase orders/eu 812 815                       two messages, by offset
  gomqctl topics erase --queue emails --key customer-7         jobs, with their results
  gomqctl topics erase --queue emails 5f0c9e2b7a41d38c6e90b1a4  one job, by its id
  gomqctl topics erase '#' --tenant acme                       a tenant's jobs in all queues

Consumers stop getting the messages at once. The command ends when the files of all brokers
and the archive no longer have them, and fails if it could not reach one of these.
Backups keep them.
A terminal shows its progress. If interrupted, the erasure continues: see 'gomqctl topics erasures'.
`,
    action: async (
      run,
      topics: string | undefined,
      given: number[] | undefined,
      { queue, key, tenant }: { queue?: string; key?: string; tenant?: string },
    ) => {
      const { globals, reporter } = run
      // With a queue there is no filter, so the first argument names a job.
      const isOfJob = queue !== undefined && topics !== undefined && jobIdIn(topics) !== undefined
      if (!isOfJob && (topics === undefined) === (queue === undefined))
        throw usageError('name either a filter, or a queue with --queue')
      const filter = queue === undefined ? topics! : groupOfQueue(queue)
      const first = isOfJob ? [(await withOffsets(parseOffsetOrJob(topics), () => globals)) as number] : []
      const offsets = isOfJob || given?.length ? [...first, ...(given ?? [])] : undefined
      if ([offsets, key, tenant].filter((each) => each !== undefined).length !== 1)
        throw new GomqError('INVALID_ARGUMENT', 'name the messages either by their offsets, by --key or by --tenant')
      let stop: (() => void) | undefined
      await makeChange(
        run,
        'eraseMessages',
        { filter, offsets, key, tenant },
        {
          confirmation:
            offsets === undefined &&
            (key === undefined ? `Erase the jobs of the tenant ${tenant}?` : `Erase the messages with the key ${key}?`),
          onBegin: () => {
            if (process.stderr.isTTY) stop = followErasure(globals, filter, (text) => reporter.report(text))
          },
          otherwise: () => '0 messages are erased',
          remark: ({ missing }) =>
            missing.length > 0 &&
            `no message is stored at ${missing.join(', ')}. A delayed message has another offset once it is due: erase that one, or its key`,
        },
      ).finally(() => stop?.())
    },
  })
    .argument('[filter]', 'the topics of the messages', parseFilter)
    .argument('[offsets...]', 'the offsets of the messages, or the ids of jobs', parseEach(parseOffsetOrJob))
    .option('--queue <name>', 'instead of a filter: the jobs of this queue', parseQueueName)
    .option('--key <key>', 'erase all messages with this key; bytes in base64')
    .option('--tenant <name>', 'erase the jobs of this tenant that the queues keep')

  addAdminCommand(topics, 'erasures', {
    operation: 'listErasures',
    summary: 'print the progress of erasures',
    description: 'print running erasures and the last 100 finished ones',
    help: `
Examples:
  gomqctl topics erasures                                      the newest first

An erasure goes through the stages log, archive, objects and disks, and ends as done or incomplete.
`,
    action: async ({ call, globals }) => {
      const { items } = await call({})
      if (globals.json) return print(items.map((item) => `${JSON.stringify(item)}\n`).join(''))
      const rows = items.map(({ askedAt, filter, stage, messages, copies, unreached }) => [
        timeText(askedAt),
        printable(filter),
        stage,
        messages,
        copies,
        printable(unreached.join('; ')),
      ])
      const head = ['ASKED', 'FILTER', 'STAGE', 'MESSAGES', 'COPIES', 'NOT REACHED']
      if (rows.length > 0) await print(`${rowsText(head, rows, process.stdout.isTTY)}\n`)
    },
  })
}

/** Tells how far the newest open erasure of the filter is, if the user may know. Returns a function that ends that. */
function followErasure(globals: GlobalOptions, filter: string, show: (text: string) => void): () => void {
  let [shown, isOver] = ['', false]
  const poll = async () => {
    const { items } = await ask(globals, 'listErasures', {}, PROGRESS_MS)
    const erasure = items.find((one) => one.filter === filter && one.stage in STAGE_TEXTS)
    const text = erasure && `${STAGE_TEXTS[erasure.stage]}; ${erasure.messages + erasure.copies} erased so far`
    if (text !== undefined && text !== shown && !isOver) show((shown = text))
  }
  const timer = setInterval(
    () =>
      poll().catch((error: unknown) => {
        if (GomqError.from(error).code === 'NOT_AUTHORIZED') clearInterval(timer)
      }),
    PROGRESS_MS,
  )
  return () => {
    isOver = true
    clearInterval(timer)
  }
}

/** Adds `cluster scrub`. */
export function addScrub(cluster: Command): void {
  addAdminCommand(cluster, 'scrub', {
    operation: 'startScrub',
    summary: 'wipe removed messages from disk',
    description: 'wipe removed and erased messages from the files of all brokers now',
    help: `
Examples:
  gomqctl cluster scrub --wait                                 ends when all brokers are done
  gomqctl cluster scrub --status                               progress of the last scrub

Readable messages are not affected. A broker that is down scrubs its files when it returns.
`,
    action: async ({ call, report, globals, reporter }, { wait, status }: { wait?: boolean; status?: boolean }) => {
      let answer = status ? await ask(globals, 'getScrub', {}) : await call({})
      if (wait) answer = await whenDone(globals, answer, (text) => reporter.report(text))
      await report(statusText(answer), answer)
    },
  })
    .option('--wait', 'wait until all brokers are done')
    .option('--status', 'only print the progress of the last scrub; the role monitor is enough')
}

async function whenDone(
  globals: GlobalOptions,
  first: ScrubStatus,
  show: (text: string) => void,
): Promise<ScrubStatus> {
  let [status, shown] = [first, '']
  while (status.isRequested && !status.isDone) {
    if (shown !== statusText(status)) show(statusText(status))
    shown = statusText(status)
    await sleep(CHECK_MS)
    status = await ask(globals, 'getScrub', {})
  }
  return status
}

function statusText({ isRequested, isDone, brokers }: ScrubStatus): string {
  if (!isRequested) return 'no scrub was asked for yet'
  if (isDone) return `removed messages are out of the files of ${brokers.map(({ id }) => id).join(', ')}`
  const left = brokers.filter((broker) => !broker.isDone).map(({ id }) => id)
  return `not done yet: ${left.join(', ') || 'a broker that is missing'}`
}
