import { releasesSince } from '../../../releases/versions.js'

/** The files that each release has stored from this one on. */
const SINCE = {
  ...{ stopped: '0.1.0', killed: '0.1.0', backup: '0.1.0', contexts: '0.1.0', uses: '0.2.0' },
  ...{ export: '0.3.0', timed: '0.3.0', outbox: '0.4.0', 'queues-outbox': '0.5.0', embedded: '0.8.0' },
}

/** The same for data directories that come with their archive. */
const ARCHIVED_SINCE = {
  ...{ jobs: '0.4.0', queues: '0.5.0', 'job-rows': '0.6.0', 'queue-calls': '0.7.0', sqs: '0.7.0' },
  ...{ pins: '0.8.0', 'sqs-rules': '0.8.0', 'sign-on': '0.8.0', tombstones: '0.8.0' },
  ...{ checkpoints: '0.9.0', devices: '0.9.0', outputs: '0.10.0', suspensions: '0.10.0' },
  ...{ exclusive: '0.11.0', costs: '0.11.0', charges: '0.12.0', loans: '0.12.0', 'signed-tokens': '0.12.0' },
  ...{ prefetches: '0.13.0', 'schedule-pins': '0.13.0', 'group-defaults': '0.13.0' },
  ...{ seeks: '0.13.0', accounts: '0.13.0' },
}

/** What later releases no longer store. */
const ONLY = {
  'published-parent': ['0.7.0'],
  'sqs-limits': ['0.7.0', '0.8.0'],
  'sqs-copies': ['0.7.0', '0.8.0'],
  'deleted-topics': ['0.12.0'],
}

/** The name of a data directory that comes with its archive. */
export type ArchivedName = keyof typeof ARCHIVED_SINCE

/** The name of a stored file, without `.tgz`. */
export type StoredName = keyof typeof SINCE | ArchivedName | keyof typeof ONLY

/** For each name, the releases that have stored it. */
export const STORED: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries(
    Object.entries({ ...SINCE, ...ARCHIVED_SINCE }).map(([name, first]) => [name, releasesSince(first)]),
  ),
  ...ONLY,
}

/** The releases that have stored this file. A test that calls this opens the file of each. */
export function releasesWith(name: StoredName): readonly string[] {
  return STORED[name]!
}

/** The name of the archive that comes with a data directory; undefined: it has none. */
export function archiveOf(name: string): string | undefined {
  if (!(name in ARCHIVED_SINCE)) return undefined
  return name === 'jobs' ? 'archive' : `${name}-archive`
}
