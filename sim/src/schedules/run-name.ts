/** Prefix of the names of runs. */
const RUN = 'run:'

/** The name of a schedule's run in the history. Two runs for the same time have the same name. */
export function runName(schedule: string, time: string): string {
  return `${RUN}${schedule} ${time}`
}

/** Whether `value` was made by {@link runName}. */
export function isRun(value: string): boolean {
  return value.startsWith(RUN)
}

/** When the run with this name was due, ms since 1970. */
export function dueMsOf(name: string): number {
  return Date.parse(name.slice(name.lastIndexOf(' ') + 1))
}
