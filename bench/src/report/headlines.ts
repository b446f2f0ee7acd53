import { bestBy, labelOf, measuredCases, rangeOf, roughly, syncs } from './cases.js'
import type { Results } from './results.js'
import { markdownTable } from './table.js'

/** The markers before and after the table in the README. */
const BEGIN = '<!-- begin: npm run bench -- --reprint -->'
const END = '<!-- end -->'

const RIVAL = 'bullmq-always'

/**
 * Returns the README with an updated table: a row for each headline case, and a column for GoMQ and for each other
 * broker. A cell has only what was measured in that case with that broker.
 *
 * @throws Error  if the README has no markers for the table
 */
export function withHeadlines(readme: string, results: Results): string {
  const [before, rest] = readme.split(BEGIN)
  const after = rest?.split(END)[1]
  if (after === undefined) throw new Error(`the README has no line '${BEGIN}' with '${END}' below it`)
  const cases = measuredCases(results).filter(({ isHeadline }) => isHeadline)
  const peers = results.systems
    .filter(({ name, role }) => role === 'peer' && cases.some(({ figures }) => figures.some(isOf(name))))
    .toSorted((a, b) => Number(syncs(b)) - Number(syncs(a)))
  const heads = ['GoMQ', ...peers.map((peer) => `${labelOf(peer.name)}${syncs(peer) ? '' : ' †'}`)]
  const rows = cases.map(({ title, metric, figures, own }) => {
    const shown = [own, ...peers.map(({ name }) => figures.find(isOf(name)))]
    const best = bestBy(
      metric,
      shown.filter((figure) => figure !== undefined),
    )
    const cells = shown.map((figure, i) => {
      const text = figure === undefined ? '-' : roughly(metric.of(figure))
      return [heads[i], figure === best ? `**${text}**` : text]
    })
    const spread = ['range', rangeOf(metric, own)]
    return { case: `${title} (${metric.unit})`, ...Object.fromEntries(cells.toSpliced(1, 0, spread)) }
  })
  const empty = Object.fromEntries(Object.keys(rows[0]!).map((head) => [head, '-']))
  rows.push(...duelsIn(results).map((row) => ({ ...empty, ...row })))
  const { runs, machine } = cases[0]!.comparison.run
  const method = `Each figure is the median of ${runs} short runs, on ${machine.cores} cores (${machine.cpu}, Node.js ${machine.node}), which broker and clients share. The best figure of a row is bold; \`-\` has no result. † acknowledges before the message is on disk; the others sync first.`
  return `${before}${BEGIN}\n\n${markdownTable(rows)}\n\n${method}\n\n${END}${after}`
}

/** The rows on network and recovery, in which only BullMQ on a Redis that syncs runs beside GoMQ. */
function duelsIn({ tables }: Results): Record<string, string>[] {
  const overNetwork = (work: string) => (system: string) =>
    tables['network']?.find((row) => row['work'] === work)?.[system]
  const recovery = (system: string) =>
    tables['recovery']?.find((row) => row['killed'] === 'worker' && row['system'] === system)?.['seconds']
  const duels = [
    ['simulated network: 10 producers (jobs/s)', overNetwork('ten producers'), Math.max],
    ['simulated network: one worker, jobs of 2 ms (jobs/s)', overNetwork('one slot, handlers of 2 ms'), Math.max],
    ['a killed worker is back at full speed (seconds)', recovery, Math.min],
  ] as const
  return duels.flatMap(([title, figureOf, bestOf]) => {
    const [ours, theirs] = [figureOf('gomq'), figureOf(RIVAL)]
    if (typeof ours !== 'number' || typeof theirs !== 'number') return []
    const best = roughly(bestOf(ours, theirs))
    const cell = (figure: number) => (roughly(figure) === best ? `**${roughly(figure)}**` : roughly(figure))
    return { case: title, GoMQ: cell(ours), [labelOf(RIVAL)]: cell(theirs) }
  })
}

function isOf(name: string): (figure: { readonly system: string }) => boolean {
  return ({ system }) => system === name
}
