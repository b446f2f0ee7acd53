import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { missing } from '../../../test-support/src/programs.js'
import { ALL_METRICS } from '../../src/metrics.js'

const ROOT = fileURLToPath(new URL('../../../../', import.meta.url))
const fileOf = (path: string) => readFileSync(ROOT + path, 'utf8')

test('the alerts and the dashboard use only existing metrics', () => {
  const known = new Set(ALL_METRICS.map(({ name, type }) => (type === 'histogram' ? `${name}_bucket` : name)))
  for (const file of ['alerts.yml', 'alerts.test.yml', 'dashboard.json']) {
    const named = fileOf(`ops/${file}`).match(/\bgomq_\w+/g) ?? []
    expect(named.length, file).toBeGreaterThan(0)
    expect(
      named.filter((name) => !known.has(name)),
      file,
    ).toEqual([])
  }
})

test('the dashboard names the job of each series that belongs to one', () => {
  const { panels } = JSON.parse(fileOf('ops/dashboard.json')) as {
    readonly panels: readonly {
      readonly targets: readonly { readonly expr: string; readonly legendFormat: string }[]
    }[]
  }
  const series = panels.flatMap(({ targets }) => targets)
  const unnamed = series.filter(({ expr, legendFormat }) => {
    const isOfAllJobs = /\b(sum|max)\b(?! by \(job)/.test(expr)
    return !isOfAllJobs && !/{{(job|instance)}}/.test(legendFormat)
  })
  expect(unnamed).toEqual([])
})

test('each alert has a section that says what to do', () => {
  const alerts = [...fileOf('ops/alerts.yml').matchAll(/alert: (\w+)/g)].map(([, name]) => name)
  const sections = [...fileOf('docs/operating/monitoring.md').matchAll(/^### (\w+)$/gm)].map(([, name]) => name)
  expect(alerts).toEqual(sections)
  for (const alert of alerts) expect(fileOf('ops/alerts.yml')).toContain(`monitoring.md#${alert!.toLowerCase()}\n`)
})

test('the alerts fire at the right time', ({ skip }) => {
  const reason = missing('promtool')
  if (reason !== undefined) skip(reason)
  const { stderr, stdout, status } = spawnSync('promtool', ['test', 'rules', 'ops/alerts.test.yml'], {
    cwd: ROOT,
    encoding: 'utf8',
  })
  expect(status, stdout + stderr).toBe(0)
})
