import { RESULTS_PREFIX } from '@gomq/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { idOf } from '../../support/job-bench.js'
import { newReader, OutputBench, type Run } from '../../support/output-bench.js'
import { OPERATOR, QUEUE } from '../../support/queue-bench.js'

/** For so long a new leader waits for workers, and writes no dead letter. */
const RETURN_MS = 2_000

/** The engine beside the rule: valid is what this attempt has written, behind its checkpoint or last step. */
class World {
  readonly bench = new OutputBench({ groupReturnMs: RETURN_MS })
  /** The second has credit for two chunks, and the third asks for each page. */
  readonly readers = [newReader(), newReader(150), newReader(null)]
  /** The attempts that have ended. Their workers write on. */
  readonly ended: Run[] = []
  run = this.bench.start()
  valid: string[] = []
  saved: string[] = []
  /** The named steps, each with the output before it. */
  named: { readonly name: string; readonly output: string[] }[] = []
  /** The chunks without an answer, and how many steps of this attempt come before them. */
  unanswered: string[] = []
  sequence = 0
  written = 0
  discards = 0

  /** Resends what has no answer, as a client does before a checkpoint or an outcome. */
  flush(): void {
    if (this.unanswered.length > 0) expect(this.bench.write(this.run, this.sequence, this.unanswered)).toBe('stored')
    this.sequence += this.unanswered.splice(0).length
  }

  rewind(): void {
    if (this.valid.length > this.saved.length) this.discards++
    this.valid = [...this.saved]
  }

  /** Ends the attempt, and starts the next. */
  next(end: (bench: OutputBench, run: Run) => unknown): void {
    end(this.bench, this.run)
    this.ended.push(this.run)
    this.run = this.bench.start()
    this.unanswered = []
    this.sequence = 0
    this.rewind()
  }

  /** Another leader has all committed batches, and perhaps some whose commit the old one has not seen. */
  failOver(keepsPending: boolean): void {
    if (keepsPending) this.bench.highWatermark = this.bench.logEnd
    this.bench.crash()
    for (const reader of this.readers) reader.requestId = undefined
  }
}

const settling = (outcome: 'retry' | 'returned', how: { delayMs?: number; reason?: string }) => (world: World) =>
  world.next((bench, { member, handed }) => bench.sendSettle(member, [handed], outcome, how))

const STEPS: Record<string, (world: World, choice: number) => unknown> = {
  write: (world, choice) => {
    const chunks = Array.from({ length: 1 + (choice % 3) }, () => `chunk ${++world.written}`)
    world.valid.push(...chunks)
    world.unanswered.push(...chunks)
    world.bench.sendWrite(world.run, world.sequence, world.unanswered)
  },
  changeForm: ({ bench }) => (bench.listsWrites = !bench.listsWrites),
  leave: ({ bench, readers }, choice) => bench.withdraw(readers[choice % 3]!),
  flush: (world) => world.flush(),
  begin: ({ bench, run }) => bench.sendBegin(run.member, [run.handed]),
  checkpoint: (world) => {
    world.flush()
    expect(world.bench.save(world.run, 'place')).toBe('stored')
    world.saved = [...world.valid]
  },
  storeStep: (world) => {
    world.flush()
    const name = `step ${++world.written}`
    expect(world.bench.storeSteps(world.run, world.sequence++, [name])).toBe('stored')
    world.saved = [...world.valid]
    world.named.push({ name, output: world.saved })
  },
  retryFromStep: (world, choice) => {
    if (world.named.length === 0) return
    world.next((bench, { member, handed }) => {
      bench.settle(member, [handed], 'dead')
      bench.pass(RETURN_MS)
      const fromStep = world.named.splice(choice % world.named.length)[0]!.name
      world.saved = world.named.at(-1)?.output ?? []
      const address = { group: QUEUE, id: idOf(1), name: null }
      bench.ask(({ jobCommands }, reply) => jobCommands.retry(OPERATOR, address, reply, { fromStep }))
    })
  },
  callAgain: (world) => {
    world.flush()
    expect(world.bench.write(world.run, world.sequence++, [])).toBe('stored')
    world.rewind()
  },
  fail: settling('retry', { delayMs: 0 }),
  postpone: settling('returned', { delayMs: 50 }),
  release: settling('returned', {}),
  handOver: settling('returned', { reason: 'the worker is closing' }),
  loseWorker: (world) => world.next((bench, { member }) => bench.cut(member)),
  loseBoth: (world, choice) => world.next(() => world.failOver(choice % 2 === 0)),
  dieAndReturn: (world, choice) =>
    world.next((bench, { member, handed }) => {
      bench.settle(member, [handed], 'dead')
      bench.pass(RETURN_MS)
      if (choice % 3 === 0) return bench.update(1, { delay: 5 })
      const [address, startsOver] = [{ group: QUEUE, id: idOf(1), name: null }, choice % 3 === 1]
      if (startsOver) [world.saved, world.named] = [[], []]
      return bench.ask(({ jobCommands }, reply) =>
        jobCommands.retry(OPERATOR, address, reply, { clearsCheckpoint: startsOver }),
      )
    }),
  writeLate: ({ bench, ended }, choice) => {
    const run = ended.at(-1)
    if (run === undefined) return
    bench.cut(run.member)
    bench.rejoin(run)
    expect(bench.write(run, choice % 2, ['late'])).toBe('MESSAGE_REASSIGNED')
  },
  failOver: (world, choice) => {
    world.failOver(choice % 2 === 0)
    world.bench.rejoin(world.run, world.sequence)
  },
  snapshot: ({ bench }, choice) => (choice % 2 === 0 ? bench.snapshot() : bench.takeSnapshot()),
  clean: ({ bench }) => bench.clean(),
  ask: ({ bench, readers }, choice) => bench.sendRead(readers[choice % 3]!),
  read: ({ bench, readers }, choice) => bench.read(readers[choice % 3]!, choice >> 1),
}

const step = fc.tuple(
  fc.constantFrom(...Object.keys(STEPS), 'write', 'write', 'write', 'storeStep', 'read', 'read'),
  fc.nat(11),
)

test('each reader ends with exactly the valid output and steps, and a removal frees all of it', async () => {
  const ends = fc.constantFrom('done', 'dead', 'cancelled', 'completed')
  const property = fc.property(fc.array(step, { maxLength: 40, size: 'max' }), ends, (steps, end) => {
    const world = new World()
    const { bench } = world
    for (const [name, choice] of steps) STEPS[name]!(world, choice)
    world.flush()
    if (end === 'cancelled') bench.cancel(1)
    if (end === 'completed') {
      bench.settle(world.run.member, [world.run.handed], 'retry', { delayMs: 60_000 })
      bench.complete(1)
      world.rewind()
    } else bench.settle(world.run.member, [world.run.handed], end === 'dead' ? end : 'done')
    bench.pass(RETURN_MS)
    for (const reader of [...world.readers, newReader()]) {
      const last = Array.from({ length: 6 }, () => bench.read(reader)).at(-1)
      expect([last, reader.chunks]).toEqual([end === 'completed' ? 'done' : end, world.valid])
      expect(reader.resets).toBeLessThanOrEqual(world.discards)
    }
    bench.clean()
    const names = world.named.map(({ name }) => name)
    const inLog = bench.stored(RESULTS_PREFIX + QUEUE).flatMap(({ text }) => /step \d+/.exec(text)?.[0] ?? [])
    expect([bench.readSteps(), inLog]).toEqual([names, names])
    expect(bench.engine.commands.verify(bench.nowMs) ?? []).toEqual([])
    bench.change('remove', 1)
    bench.clean()
    expect(bench.read(newReader())).toBe('NO_SUCH_JOB')
    const { outputs, kept, pinnedCount } = bench.state.jobs
    expect([
      outputs.count + outputs.pinned.size,
      kept.extraBytes,
      pinnedCount,
      bench.stored(RESULTS_PREFIX + QUEUE),
    ]).toEqual([0, 0, 0, []])
  })
  await fc.assert(property, { numRuns: 60 })
})
