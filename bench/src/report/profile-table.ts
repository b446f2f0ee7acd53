import type { ProfiledCase } from '../compare.js'
import { markdownTable } from './table.js'

/** Most functions shown per loop, and the smallest fraction of the busy time that each must have. */
const SHOWN_MAX = 8
const SHOWN_SHARE_MIN = 0.02

/** Explanation of the table. */
export const PROFILE_ABOUT =
  'This table shows where the time goes, in a run of its own. `busy %` says how busy an event loop is. The last column has the functions that take most of that, without the functions that they call. `kernel %` is what the kernel takes of the CPU time of the server: for sockets, the page cache and the disk.'

/** Profiles as a Markdown table, with a row for each event loop. */
export function profileTable(cases: readonly ProfiledCase[]): string {
  return markdownTable(
    cases.flatMap(({ workload, system, profile: { loops, serverKernelShare } }) =>
      loops.map(({ process, busyShare, functions }, i) => ({
        case: workload,
        system,
        'event loop': process,
        'busy %': percent(busyShare),
        'kernel %': i === 0 ? percent(serverKernelShare) : '',
        'of which, %': functions
          .filter(({ share }) => share >= SHOWN_SHARE_MIN)
          .slice(0, SHOWN_MAX)
          .map(({ name, share }) => `${percent(share)} ${name}`)
          .join(', '),
      })),
    ),
  )
}

function percent(share: number): string {
  return Number.isFinite(share) ? `${Math.round(100 * share)}` : ''
}
