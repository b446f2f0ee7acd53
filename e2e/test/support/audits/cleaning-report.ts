import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { BrokerProcess } from '../processes/broker-process.js'

/** What a broker has cleaned, as its log lines and its data directory show. */
export interface CleaningReport {
  /** Runs of the cleaner that removed something. */
  readonly turns: number
  readonly removedBytes: number
  readonly segmentsDropped: number
  readonly segmentsRewritten: number
  /** Number of segments now in the directory that the cleaner wrote. */
  readonly cleanedSegments: number
}

/** Adds up all runs of the broker's process. */
export function cleaningReport(broker: BrokerProcess): CleaningReport {
  const report = { turns: 0, removedBytes: 0, segmentsDropped: 0, segmentsRewritten: 0, cleanedSegments: 0 }
  for (const line of broker.stderr.split('\n')) {
    if (!line.includes('"the log was cleaned"') || !line.endsWith('}')) continue
    const { removedBytes, segmentsDropped, segmentsRewritten } = JSON.parse(line) as CleaningReport
    report.turns++
    report.removedBytes += removedBytes
    report.segmentsDropped += segmentsDropped
    report.segmentsRewritten += segmentsRewritten
  }
  report.cleanedSegments = segmentNames(broker.dataDirectory).filter((name) => /^\d{20}\.\d+\.log$/.test(name)).length
  return report
}

/** The file names of the log's segments. */
export function segmentNames(dataDirectory: string): string[] {
  return readdirSync(join(dataDirectory, 'log')).filter((name) => name.endsWith('.log'))
}

/** The log's start offset. */
export function logStartOf(dataDirectory: string): number {
  return Math.min(...segmentNames(dataDirectory).map((name) => Number.parseInt(name, 10)))
}

/** Sets a policy. */
export async function putPolicy(broker: BrokerProcess, policy: Readonly<Record<string, unknown>>): Promise<void> {
  const response = await fetch(`${broker.httpUrl}/v1/policies`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(policy),
  })
  if (response.status !== 200) throw new Error(`a policy was refused with ${response.status}: ${await response.text()}`)
}
