const QUOTATION_MARKS = `"'“”„‟‘’‚‛«»`
const QUOTED = new RegExp(`^[${QUOTATION_MARKS}]([^${QUOTATION_MARKS}]*)[${QUOTATION_MARKS}]$`)

const OFF: ReadonlySet<string> = new Set(['off', 'false', 'no', 'none', 'disabled'])
const ON: ReadonlySet<string> = new Set(['on', 'true', 'yes', 'enabled'])

/**
 * Removes white space and quotation marks around the value of an option. A file with Windows line ends leaves `\r` at
 * the end of each environment variable, and `docker --env-file` keeps quotation marks.
 *
 * Do not use it for topics, messages and passwords, where these characters matter.
 */
export function optionText(text: string): string {
  const trimmed = text.trim()
  return (QUOTED.exec(trimmed)?.[1] ?? trimmed).trim()
}

/** Whether the value of an option means "off", like `false` in TOML and YAML. */
export function meansOff(text: string): boolean {
  return OFF.has(text.toLowerCase())
}

/** Whether the value of an option means "on". */
export function meansOn(text: string): boolean {
  return ON.has(text.toLowerCase())
}

/**
 * Removes the line end of a text from an environment variable or the command line. `$(cat file)` leaves a `\r` if the
 * file has Windows line ends.
 */
export function withoutLineEnd(text: string): string {
  return text.replace(/[\r\n]+$/, '')
}
