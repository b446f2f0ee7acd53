import { spawn } from 'node:child_process'
import { onTestFinished } from 'vitest'
import { BROKER_MAIN, type BrokerProcess } from './broker-process.js'
import { nodeProgram } from './node-program.js'

/** A running `gomq-pre-stop`. */
export interface PreStop {
  /** Undefined while it runs. */
  readonly code: number | null | undefined
  readonly stderr: string
  readonly ended: Promise<number | null>
}

/** Starts the hook as a container does: without arguments, and with the broker's options in its environment. */
export function preStop({ args }: Pick<BrokerProcess, 'args'>, more: Readonly<Record<string, string>> = {}): PreStop {
  const env = { ...process.env }
  for (let i = 0; i < args.length; i += 2)
    env[`GOMQ_${args[i]!.slice(2).replaceAll('-', '_').toUpperCase()}`] = args[i + 1]
  const child = spawn(nodeProgram(), [BROKER_MAIN.replace(/\.js$/, '-pre-stop.js')], { env: { ...env, ...more } })
  onTestFinished(() => void child.kill('SIGKILL'))
  const hook = {
    code: undefined as PreStop['code'],
    stderr: '',
    ended: new Promise<number | null>((resolve) => child.once('close', (code) => resolve((hook.code = code)))),
  }
  child.stderr.on('data', (chunk: Buffer) => (hook.stderr += chunk.toString()))
  return hook
}
