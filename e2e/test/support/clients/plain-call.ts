import { execFileSync } from 'node:child_process'
import type { BrokerProcess } from '../processes/broker-process.js'
import { gomqctl } from './gomqctl.js'
import type { GomqctlOptions, GomqctlResult } from './gomqctl-series.js'

const PROGRAM = /^(npx )?gomqctl /

/** Whether a shell command is one call of gomqctl, without pipes, redirections and variables. */
export const isPlainCall = (command: string): boolean => PROGRAM.test(command) && !/[|&;<>$`]/.test(command)

/** Runs a plain call without a new Node.js process, whose start takes longer than most commands. */
export function runPlainCall(command: string, broker: BrokerProcess, options: GomqctlOptions): Promise<GomqctlResult> {
  const printWords = command.replace(PROGRAM, "printf '%s\\0' ")
  const words = execFileSync('sh', ['-c', printWords], { cwd: options.cwd, encoding: 'utf8' }).split('\0')
  return gomqctl(broker, words.slice(0, -1), options)
}
