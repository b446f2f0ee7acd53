import type { Command, Option } from 'commander'
import { Reporter } from '../output/reporter.js'

// Scripts of earlier releases give times without a unit, so these get a warning and no refusal.

const warnings = new WeakMap<Option, string>()
const reportingCommands = new WeakSet<Command>()

/** Makes an option for a time remember a number that it has accepted without a unit. */
export function watchUnit(option: Option): void {
  const { parseArg, flags, long } = option
  if (parseArg === undefined || !flags.endsWith('<time>')) return
  option.parseArg = <T>(text: string, previous: T) => {
    const value = parseArg(text, previous)
    const advice = `write ${text}s, ${text}m, ${text}h or ${text}d`
    if (Number(text) > 0) warnings.set(option, `${long} ${text} has no unit, and counts as seconds (${advice})`)
    else warnings.delete(option)
    return value
  }
}

/** A warning for each option of the command that has got a time without a unit. */
export function unitWarningsOf(command: Command): string[] {
  return command.options.flatMap((option) => warnings.get(option) ?? [])
}

/** Marks a command that prints {@link unitWarningsOf} itself, together with the effect of the times. */
export function reportsUnits(command: Command): void {
  reportingCommands.add(command)
}

/** Prints the warnings before a command runs. */
export function warnOfUnits(program: Command, command: Command): void {
  const reporter = new Reporter(process.stderr, false)
  for (const each of new Set([program, command]))
    if (!reportingCommands.has(each)) for (const text of unitWarningsOf(each)) reporter.warn(text)
}
