import type { Reporter, TestModule } from 'vitest/node'
import { type Comparison, listChanges, type Outcome, slowest, summarize } from './summary.js'

declare module 'vitest' {
  interface TaskMeta {
    /** Set by the test that judges a program of `e2e/test/full/scenarios`. */
    comparison?: Comparison
  }
}

const SLOWEST_FILES = 20

/** A reporter that prints the summary of a run. With `isStrict`, the run fails if a test that must run was skipped. */
export function summaryReporter(isStrict: boolean): Reporter {
  return {
    onTestRunEnd(modules, errors) {
      const { lines, isIncomplete } = summarize(modules.flatMap(outcomesOf), isStrict)
      lines.unshift(...listChanges(modules.flatMap(comparisonsOf)))
      const files = modules.map((module) => ({ file: module.relativeModuleId, ms: module.diagnostic().duration }))
      if (files.length > SLOWEST_FILES) lines.unshift(...slowest(files, SLOWEST_FILES))
      if (errors.length > 0) lines.push(`FAILED: ${errors.length} errors outside of tests`)
      for (const line of lines) process.stdout.write(`gomq: ${line}\n`)
      if (isIncomplete) process.exitCode = 1
    },
  }
}

function outcomesOf(module: TestModule): Outcome[] {
  const place = { project: module.project.name, file: module.relativeModuleId }
  const outcomes = [...module.children.allTests()].map((test): Outcome => {
    const result = test.result()
    if (result.state === 'passed' || result.state === 'failed') return { ...place, state: result.state }
    return { ...place, state: 'skipped', reason: result.state === 'skipped' ? result.note : undefined }
  })
  const hasFailedOutside = module.state() === 'failed' && outcomes.every(({ state }) => state !== 'failed')
  return hasFailedOutside ? [...outcomes, { ...place, state: 'failed' }] : outcomes
}

function comparisonsOf(module: TestModule): Comparison[] {
  const tests = [...module.children.allTests()].filter((test) => test.result().state !== 'skipped')
  return tests.flatMap((test) => test.meta().comparison ?? [])
}
