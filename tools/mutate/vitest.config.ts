import { readFileSync } from 'node:fs'
import { relative } from 'node:path'
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import all, { FROM_SOURCE } from '../../vitest.config.js'

/** The longest time that each file has taken. For most mutants only some of its tests run. */
const longestMs = new Map<string, number>()

/** The first failure ends the run for a mutant, so the cheap files come first. */
class QuickestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    for (const { project, moduleId } of files) {
      const last = this.ctx.cache.getFileTestResults(`${project.name}:${relative(this.ctx.config.root, moduleId)}`)
      longestMs.set(moduleId, Math.max(longestMs.get(moduleId) ?? 0, last?.duration ?? 0))
    }
    return files.toSorted((a, b) => longestMs.get(a.moduleId)! - longestMs.get(b.moduleId)!)
  }
}

const unitOf = (mode: string) => all({ mode, command: 'serve' }).test!.projects![0] as { test: { include: string[] } }

// The unit tests of the first two tiers, on the source that Stryker has changed instead of the built code. The random
// programs in `fuzz/` take too long for each mutant.
const unit = unitOf('quick')
const { tests } = JSON.parse(readFileSync('tools/mutate/dist/stryker.json', 'utf8')) as { tests: string[] }
const include = [...unit.test.include, ...unitOf('full').test.include].filter(
  (path) => !path.includes('/fuzz/') && tests.some((part) => path.includes(part)),
)

export default defineConfig({
  ...unit,
  ...FROM_SOURCE,
  // Stryker runs the tests in threads, which take no flags of V8.
  test: { ...unit.test, execArgv: [], include, sequence: { sequencer: QuickestFirst } },
})
