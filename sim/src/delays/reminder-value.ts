/** Prefix of the values of delayed messages. */
const REMINDER = 'reminder:'

/** The value of the nth delayed message, unique in a run. */
export function reminderValue(n: number): string {
  return `${REMINDER}${n}`
}

/** Whether `value` belongs to a delayed message. */
export function isReminder(value: string): boolean {
  return value.startsWith(REMINDER)
}
