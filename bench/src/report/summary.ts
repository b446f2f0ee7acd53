import type { Figure } from '../figure.js'
import { bestBy, labelOf, type MeasuredCase, measuredCases, rangeOf, roughly, syncs, verdictOf } from './cases.js'
import type { Results } from './results.js'
import { markdownTable } from './table.js'

/** A row for each case: GoMQ beside the best other broker that syncs, and beside the best that does not. */
export function summaryTable(results: Results): string {
  const peers = new Map(results.systems.filter(({ role }) => role === 'peer').map((peer) => [peer.name, peer]))
  return markdownTable(
    measuredCases(results).map((each) => {
      const { title, metric, figures, own } = each
      const besideBest = (isSynced: boolean) => {
        const others = figures.filter(({ system }) => peers.has(system) && syncs(peers.get(system)!) === isSynced)
        const best = bestBy(metric, others)
        if (best === undefined) return '-'
        return `${labelOf(best.system)} ${roughly(metric.of(best))}: GoMQ is ${verdictOf(metric, own, best)}`
      }
      return {
        case: title,
        GoMQ: withUnit(each, own),
        'its runs': rangeOf(metric, own),
        'best other that syncs': besideBest(true),
        'best other that does not': besideBest(false),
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
      'one broker': withUnit(each, each.own),
      'three brokers': withUnit(each, three),
      'three are': verdictOf(each.metric, three, each.own),
    }
  })
  return rows.length === 0 ? '' : markdownTable(rows)
}

/** A row for each case and system, with the spread of its runs. */
export function runsTable(results: Results): string {
  return markdownTable(
    measuredCases(results).flatMap(({ title, metric, figures }) =>
      figures.map((figure, i) => ({
        case: i === 0 ? `${title} (${metric.unit})` : '',
        system: labelOf(figure.system),
        median: roughly(metric.of(figure)),
        runs: rangeOf(metric, figure),
      })),
    ),
  )
}

function withUnit({ metric }: MeasuredCase, figure: Figure): string {
  return `${roughly(metric.of(figure))} ${metric.unit}`
}
