import { format } from 'node:util'
import { afterAll, describe, onTestFinished, test, vi } from 'vitest'
import { PREVIOUS } from '../../../releases/versions.js'
import { collectWarnings } from '../clients/warnings.js'
import { type OwnBroker, type Stage, setUpStage } from './stage.js'
import { judge, type KnownFault, type Run } from './verdict.js'
import { Version } from './version.js'

/** The release with which today's code is compared. */
const RELEASE = process.env['TEST_RELEASE'] ?? PREVIOUS
const [released, today] = [new Version(RELEASE), new Version()]

/** A program that runs longer waits for ever. The limit is below that of a test, so that the program gets a verdict. */
const RUN_MS_MAX = 100_000

type Body = (stage: Stage) => Promise<void>

interface ProgramOptions {
  readonly knownFault?: KnownFault
  /** For a program that needs flags, or restarts or fills its broker. */
  readonly ownBroker?: OwnBroker
  /** It takes seconds of CPU time, so it runs on the release only if it is wrong today. */
  readonly isCostly?: boolean
}

/**
 * Declares an ordinary program, which is wrong if its body throws. It becomes two tests. The first runs it on today's
 * code, and the second runs it on the release and {@link judge}s both runs. Either fails if its stage cannot be set up.
 */
export function program(name: string, ...rest: [Body] | [ProgramOptions, Body]): void {
  const [{ knownFault, ownBroker, isCostly }, body] = rest.length === 1 ? [{}, rest[0]] : rest
  afterAll(() => Promise.all([released.reset(), today.reset()]))

  describe(name, () => {
    let now: Run | undefined
    let logs: string[] = []

    test("is run on today's code, for the next test to judge", async (context) => {
      logs = holdLogs()
      now = await run(body, await setUpStage(today, context, ownBroker))
    })

    test(`is compared with ${RELEASE}`, async (context) => {
      if (now === undefined) return context.skip("the program has not run on today's code")
      holdLogs()
      const before =
        isCostly && now.isRight ? undefined : await run(body, await setUpStage(released, context, ownBroker))
      const { change, reason, failure } = judge(before, now, knownFault)
      context.task.meta.comparison = { program: name, release: RELEASE, change, reason }
      if (failure === undefined) return
      throw new Error([failure, ...logs].join('\n'), now.isRight ? {} : { cause: now.error })
    })
  })
}

async function run(body: Body, stage: Stage): Promise<Run> {
  const { promise: tooLong, reject } = Promise.withResolvers<never>()
  const timer = setTimeout(() => reject(new Error(`it still waits after ${RUN_MS_MAX / 1000} s`)), RUN_MS_MAX)
  try {
    await Promise.race([body(stage), tooLong])
    return { isRight: true }
  } catch (error) {
    // A skip is no outcome, and the summary of the run needs its reason.
    if ((error as { code?: unknown } | null)?.code === 'VITEST_PENDING') throw error
    return { isRight: false, error: error instanceof Error ? error : new Error(String(error)) }
  } finally {
    clearTimeout(timer)
  }
}

/** What clients log from now until the test ends, which is not printed. Workers log the errors of handlers. */
function holdLogs(): string[] {
  const lines = collectWarnings()
  const spy = vi.spyOn(console, 'error').mockImplementation((...parts) => void lines.push(format(...parts)))
  onTestFinished(() => spy.mockRestore())
  return lines
}
