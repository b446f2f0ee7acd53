import type { JSX } from 'preact'
import { call } from '../broker.js'
import { Moment } from '../parts.js'
import { usePolled } from '../poll.js'
import { bytesText, countText, sentenceOf } from '../words.js'

/** An archive that is further behind is highlighted. The alert `GomqArchiveBehind` has the same limit. */
const LAG_WARNING_SEC = 120

/** How far the archive is, and why it is behind. Nothing for a broker without an archive. */
export function ArchiveLine(): JSX.Element | null {
  const { answer } = usePolled(call('getArchive', {}), 5000)
  if (!answer?.address) return null
  const { address, archivedAt, lagSec, bytes, gaps, error } = answer
  return (
    <p class={error !== null || (lagSec ?? 0) > LAG_WARNING_SEC ? 'sub warn' : 'sub'}>
      Archive <code>{address}</code>
      {bytes !== null && `, ${bytesText(bytes)}`}: complete up to <Moment at={archivedAt} />
      {lagSec ? `, ${countText(lagSec)} s behind` : ''}. {gaps > 0 && 'It has a gap. '}
      {error !== null && sentenceOf(error)}
    </p>
  )
}
