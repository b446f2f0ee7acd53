import { existsSync } from 'node:fs'
import { join } from 'node:path'

/** Unit tests of the console's bundle and of the cleaner's thread, which cannot run from source. */
const TESTS_OF_BUILT_CODE = [
  'apps/broker/test/node/http/console-route.test.ts',
  'packages/storage/test/node/worker-cleaner.test.ts',
]

/** Whether Vitest may select a test of built code with these arguments. Only a path of unit tests rules that out. */
export function needsBuild(args, root) {
  const filters = args.filter((arg, index) => !arg.startsWith('-') && args[index - 1] !== '-t')
  const isFromSource = (filter) =>
    /^(packages\/|apps\/|tools\/(tidy|test-support))/.test(filter) &&
    !TESTS_OF_BUILT_CODE.some((path) => path.includes(filter))
  // A broker in a unit test may load that bundle or thread too, so a new checkout is built once.
  return filters.length === 0 || !filters.every(isFromSource) || !existsSync(join(root, 'apps/broker/dist'))
}
