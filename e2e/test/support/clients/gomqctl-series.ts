import { type ChildProcess, fork } from 'node:child_process'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { nodeProgram } from '../processes/node-program.js'

const RUNNER = fileURLToPath(new URL('./gomqctl-runner.mjs', import.meta.url))
/** The main module of gomqctl, as it is before the build bundles it. */
const MAIN = fileURLToPath(new URL('../../../../apps/gomqctl/dist/main.js', import.meta.url))

/** Options for running gomqctl, in addition to its arguments. */
export interface GomqctlOptions {
  /** Path of the gomqctl program; by default the one in this repository. */
  readonly main?: string
  /** All of standard input; empty by default. */
  readonly input?: string | Uint8Array
  readonly env?: Readonly<Record<string, string | undefined>>
  /** The working directory; by default that of the tests. */
  readonly cwd?: string
  /** Whether standard output and standard error are a terminal. */
  readonly isTerminal?: boolean
  /** The width of that terminal, in a shared process. */
  readonly columns?: number
}

/** The outcome of a run of gomqctl. */
export interface GomqctlResult {
  readonly code: number | null
  readonly stdout: string
  /** Standard output as bytes. */
  readonly bytes: Buffer
  readonly stderr: string
}

/** Processes that are ready for the next command line. */
const idle: ChildProcess[] = []

/** Runs a command line of gomqctl in a process that has run others before, or in a new process if all are busy. */
export async function runInSeries(
  args: readonly string[],
  { main = MAIN, input = '', env = {}, cwd = process.cwd(), isTerminal = false, columns = 100 }: GomqctlOptions,
): Promise<GomqctlResult> {
  const child = idle.pop() ?? fork(RUNNER, { serialization: 'advanced', execArgv: [], execPath: nodeProgram() })
  const answer = new Promise<{ code: number; stdout: Uint8Array; stderr: Uint8Array }>((resolve, reject) => {
    const handleExit = (code: number | null) =>
      reject(new Error(`gomqctl ${args.join(' ')} ended its process: ${code}`))
    child.once('exit', handleExit)
    child.once('message', (outcome) => {
      child.off('exit', handleExit)
      resolve(outcome as never)
    })
  })
  child.send({ main: pathToFileURL(main).href, args, input, changes: env, cwd, isTerminal, columns })
  const { code, stdout, stderr } = await answer
  idle.push(child)
  const bytes = Buffer.from(stdout)
  return { code, stdout: bytes.toString(), bytes, stderr: Buffer.from(stderr).toString() }
}
