import type { Figure } from '../figure.js'
import { bestBy, comparisonOf, labelOf, type MeasuredCase, measuredCases, rangeOf, roughly, syncs } from './cases.js'
import type { Results } from './results.js'
import { markdownTable } from './table.js'

/** A row for each case: GoMQ beside the best other broker that syncs, the best that does not, and the rest. */
export function summaryTable(results: Results): string {
  const peers = new Map(results.systems.filter(({ role }) => role === 'peer').map((peer) => [peer.name, peer]))
  return markdownTable(
    measuredCases(results).map((each) => {
      const { title, metric, figures, own } = each
      const others = figures.filter(({ system }) => peers.has(system))
      const [synced, unsynced] = [true, false].map((isSynced) =>
        bestBy(
          metric,
          others.filter(({ system }) => syncs(peers.get(system)!) === isSynced),
        ),
      )
      const named = (other: Figure) => `${labelOf(other.system)} ${roughly(metric.of(other))}`
      const beside = (best?: Figure) => (best ? `${named(best)}: GoMQ is ${comparisonOf(metric, own, best)}` : '-')
      const rest = others.filter((other) => other !== synced && other !== unsynced)
      return {
        case: title,
        GoMQ: withUnit(each, own),
        range: rangeOf(metric, own),
        'best other that syncs': beside(synced),
        'best other that does not': beside(unsynced),
        'the rest': rest.map(named).join('; ') || '-',
      }
    }),
  )
}

/** A row for each case that was measured with one broker and with three; empty if there is none. */
export function clusterTable(results: Results): string {
  const rows = measuredCases(results).flatMap((each) => {
    const three = each.figures.find(({ system }) => system === 'gomq-3')
    if (three === undefined) return []
    return {
      case: each.title,
      'three brokers': withUnit(each, three),
      'against one broker': comparisonOf(each.metric, three, each.own),
    }
  })
  return rows.length === 0 ? '' : markdownTable(rows)
}

function withUnit({ metric }: MeasuredCase, figure: Figure): string {
  return `${roughly(metric.of(figure))} ${metric.unit}`
}
