import type { Random } from '@gomq/protocol'

/** The id of a job that the broker adds itself. */
export function newJobId(random: Random): string {
  return Array.from({ length: 6 }, () =>
    Math.floor(random.next() * 0x1_0000)
      .toString(16)
      .padStart(4, '0'),
  ).join('')
}
