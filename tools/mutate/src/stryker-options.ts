import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { PURE_FOLDERS } from '../../tidy/src/layout.js'
import { changedLines } from './changed-lines.js'

const USAGE =
  'npm run mutate -- [--since <commit> | <file or folder>...] [--tests <folder>]... [--sample <count> [--seed <text>]]'

/**
 * Stryker's options for the arguments of `npm run mutate`. Without paths it mutates the changed lines.
 * @throws Error  an argument is wrong, or there is nothing to mutate
 */
export function strykerOptions(args: string[], cwd: string): object {
  const git = (...words: string[]) => execFileSync('git', words, { cwd, encoding: 'utf8', maxBuffer: 2 ** 28 })
  const files = (...words: string[]) => git('ls-files', '--others', '--exclude-standard', ...words).split('\n')
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      since: { type: 'string', default: 'HEAD' },
      tests: { type: 'string', multiple: true },
      sample: { type: 'string' },
      seed: { type: 'string', default: '1' },
    },
  })
  const { since, sample, seed } = values
  if (!/^[1-9]\d*$/.test(sample ?? '1')) throw new Error(`--sample needs a number of mutants\n${USAGE}`)
  const diff = () => git('diff', '--unified=0', '--no-color', '--no-ext-diff', '--dst-prefix=b/', since, '--')
  const places =
    positionals.length > 0 ? files('--cached', '--', ...positionals) : [...changedLines(diff()), ...files()]
  const mutate = places.filter((place) => PURE_FOLDERS.some((folder) => folder.test(place)))
  if (mutate.length === 0)
    throw new Error(`no pure code ${positionals.length > 0 ? 'is at these paths' : `differs from ${since}`}\n${USAGE}`)
  const tests = values.tests ?? [...new Set(mutate.map((place) => place.replace(/\/src\/.*/, '/test')))]
  return {
    mutate,
    // For `vitest.config.ts`. With its own option `testFiles`, Stryker activates the mutants of constants too late.
    tests,
    // A copy of the checkout would lack the links between the packages.
    inPlace: true,
    disableTypeChecks: false,
    ignorePatterns: ['dist', '.turbo'],
    testRunner: 'vitest',
    vitest: { configFile: 'tools/mutate/vitest.config.ts', related: false },
    plugins: ['@stryker-mutator/vitest-runner', fileURLToPath(new URL('sample.js', import.meta.url))],
    ...(sample !== undefined && { checkers: ['sample'], sample: { count: Number(sample), seed } }),
    warnings: { unknownOptions: false },
    // A timeout counts as caught, so a busy machine must not cause one.
    timeoutMS: 60_000,
    timeoutFactor: 3,
    dryRunTimeoutMinutes: 30,
    reporters: ['clear-text', 'progress', 'json'],
    jsonReporter: { fileName: 'tools/mutate/dist/mutants.json' },
    clearTextReporter: { logTests: false, reportTests: false },
  }
}
