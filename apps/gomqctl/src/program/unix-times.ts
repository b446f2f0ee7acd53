import { timeText } from '../output/format.js'
import type { LogPoint } from './options.js'

/** A number may be meant as a Unix time if that is so close to today: 20 years. */
const UNIX_TIME_WITHIN_MS = 20 * 365 * 86_400_000

/**
 * @param places  by the name of their flag
 * @returns what to tell the user if a number is a Unix time, in seconds or ms, and no offset of the log
 */
export async function unixTimeAmong(
  places: Readonly<Record<string, LogPoint | undefined>>,
  hasOffset: (offset: number) => Promise<boolean>,
): Promise<string | undefined> {
  for (const [name, { offset = 0 } = {}] of Object.entries(places)) {
    const timeMs = [1000 * offset, offset].find((ms) => Math.abs(ms - Date.now()) < UNIX_TIME_WITHIN_MS)
    if (timeMs === undefined || (await hasOffset(offset))) continue
    return `--${name} ${offset} is read as an offset, which the log does not have; if it is a Unix time, write --${name} ${timeText(timeMs)}`
  }
  return undefined
}
