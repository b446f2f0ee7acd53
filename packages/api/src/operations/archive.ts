import type { NoInput, Operation } from '../operation.js'
import { count, nullable, object, string } from '../shape.js'

/** The status of the archive. A field is null while the leader does not know it. */
export interface ArchiveStatus {
  /** The bucket or folder; null if the broker runs without `--archive`. */
  readonly address: string | null
  /** The name of this log at that address. */
  readonly logId: string | null
  /** A restore gets everything below this offset. */
  readonly archivedTo: number | null
  /** A restore gets everything that was acknowledged up to this time, ms since 1970. */
  readonly archivedAt: number | null
  readonly highWatermark: number
  /** Age of the oldest committed record that a restore does not get; 0 if there is none. */
  readonly lagSec: number | null
  /** The time of the newest base, ms since 1970. */
  readonly baseAt: number | null
  /** The size of this log in the archive. */
  readonly bytes: number | null
  /** How often a part of the log was cleaned before it was copied, since the broker started. */
  readonly gaps: number
  /** Why the last attempt failed; null if it has not. */
  readonly error: string | null
}

export const getArchive: Operation<NoInput, ArchiveStatus> = {
  method: 'GET',
  path: '/v1/archive',
  permission: 'monitor',
  summary: 'The status and lag of the archive.',
  input: {},
  answer: {
    description: 'The state of the archive. A field is null while the leader does not know it.',
    shape: object<ArchiveStatus>({
      address: nullable(string('The bucket or folder; null if the broker runs without --archive.')),
      logId: nullable(string('The name of this log at that address.')),
      archivedTo: nullable(count('A restore gets everything below this offset.')),
      archivedAt: nullable(count('A restore gets everything that was acknowledged up to this time, ms since 1970.')),
      highWatermark: count('End of the committed records, exclusive.'),
      lagSec: nullable(count('Age of the oldest committed record that is not archived yet; 0 if there is none.')),
      baseAt: nullable(count('The time of the newest base, ms since 1970.')),
      bytes: nullable(count('The size of this log in the archive.')),
      gaps: count('How often a part of the log was cleaned before it was copied, since the broker started.'),
      error: nullable(string('Why the last attempt failed; null if it succeeded.')),
    }),
  },
}
