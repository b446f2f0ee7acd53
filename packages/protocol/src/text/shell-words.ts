import { optionText } from './option-text.js'

/** Quotes a text for a shell if necessary. Clients choose names, and operators paste the advice that has them. */
export function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`
}

/** An option with its value, which may itself look like an option. */
export function shellOption(flag: string, value: string): string {
  return `${flag}${value.startsWith('-') ? '=' : ' '}${shellWord(value)}`
}

/**
 * `--queue` for this queue. An option drops spaces and quotes around its value, and scripts rely on that. A name
 * that has some goes between slashes, with which no name begins.
 */
export function queueOption(queue: string): string {
  return shellOption('--queue', optionText(queue) === queue ? queue : `/${queue}/`)
}

/** The name in a value of {@link queueOption}. */
export function queueInOption(value: string): string {
  const [, name = ''] = /^\/(.*)\/$/s.exec(value) ?? []
  return optionText(name) === name ? value : name
}
