import { isatty } from 'node:tty'
import { type DestinationStream, type Logger, pino } from 'pino'
import type { Configuration, LogLevel } from '../configuration/configuration.js'
import { DiagnosticOutput } from './diagnostic-output.js'
import { readableLine } from './readable-line.js'

/** A logger that writes to `stream`, with one line of JSON for each event. */
export function createLogger(level: LogLevel, nodeId: string, stream: DestinationStream): Logger {
  return pino({ level, base: { pid: process.pid, node: nodeId }, timestamp: pino.stdTimeFunctions.isoTime }, stream)
}

/** The options of the configuration that the log needs. */
type LogOptions = Pick<Configuration, 'logLevel' | 'logFormat' | 'nodeId'>

/** A logger on stderr that never blocks the broker. `output` counts the lines that were dropped. */
export interface StderrLogger {
  readonly log: Logger
  readonly output: DiagnosticOutput
  /** Whether a person watches who has chosen no format and no level. The log then leaves out the routine of a start. */
  readonly isCalm: boolean
  /** Called when the start has finished. */
  handleReady(): void
}

/** Creates the log of the program: JSON, or text for people. */
export function createStderrLogger({ logLevel, logFormat, nodeId }: LogOptions): StderrLogger {
  const output = new DiagnosticOutput(2, (droppedLines) =>
    log.warn({ droppedLines }, 'log lines were dropped while stderr took none'),
  )
  const isTerminal = isatty(2)
  const isCalm = isTerminal && logFormat === 'auto' && logLevel === 'info'
  let skipsRoutine = isCalm
  const write = (line: string) => {
    if (!skipsRoutine || !isRoutine(line)) output.write(readableLine(line, isTerminal))
  }
  const isReadable = logFormat === 'text' || (logFormat === 'auto' && isTerminal)
  const log = createLogger(logLevel, nodeId, isReadable ? { write } : output)
  return { log, output, isCalm, handleReady: () => (skipsRoutine = false) }
}

function isRoutine(json: string): boolean {
  const { level, audit } = JSON.parse(json) as { level: number; audit?: string }
  return level < pino.levels.values['warn']! && audit === undefined
}
