import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { ACCEPTED_TYPE_CHANGES } from '../../../../e2e/releases/accepted-type-changes.js'
import { INTERNAL_IS_GONE } from '../../src/comparison.js'
import { DeclaredTypes, RELEASES } from '../../src/declared-types.js'

let types: DeclaredTypes
beforeAll(() => {
  types = new DeclaredTypes()
})
afterAll(() => types.close())

function breaksOf(declared: DeclaredTypes, release: string, entry?: string): string[] {
  const changes = ACCEPTED_TYPE_CHANGES.filter(({ releases }) => releases.includes(release))
  const accepted = new Set(changes.flatMap(({ declarations }) => declarations))
  const isAccepted = (name: string) => accepted.has(name) || accepted.has(name.replace(/\..*/, '.*'))
  // Internal members of earlier releases were removed on purpose.
  const keepsInternals = RELEASES.indexOf(release) >= RELEASES.indexOf('0.7.0')
  return declared
    .breaksSince(release, isAccepted, entry)
    .filter(({ problem }) => keepsInternals || problem !== INTERNAL_IS_GONE)
    .map(({ name, problem, via }) => `${name} ${problem}${via.length > 0 ? ` (through ${via.join(' > ')})` : ''}`)
}

test.each(RELEASES)('every entry point declares what it did in release %s', (release) => {
  expect(breaksOf(types, release), 'keep the old form as a deprecated alias, in deprecated.ts').toEqual([])
})

test('a new public export is listed', async () => {
  await expect(
    Object.entries(types.newExports())
      .flatMap(([entry, names]) => names.map((name) => `${entry} ${name}\n`))
      .join(''),
    'the next release promises it for good: export it from an entry ./internal, or add it to the file',
  ).toMatchFileSnapshot('../../../../e2e/releases/new-exports.txt')
})

test('the comparison finds planted faults', () => {
  const faults: [file: string, from: RegExp, to: string, found: string][] = [
    ['engine', /shutdown\(nowMs: number\): void;/, '', 'Engine.shutdown is gone'],
    ['deprecated', /putPolicy\(.*/, '', 'Engine.putPolicy is gone'],
    ['engine', /isWanted\(topic: string/, "isWanted(topic: 'a'", 'Engine.isWanted(topic) no longer takes string'],
    ['engine', /start\(nowMs: number/, '$&, more: number', 'Engine.start(more) is required now'],
    ['engine', /get highWatermark\(\): Offset/, '$& | null', 'Engine.highWatermark was Offset, and is Offset | null'],
    ['outbox', /interface Outbox \{/, '$& more(): void;', 'Outbox.more is new and required'],
    ['engine-options', /interface EngineOptions .*\{/, '$& more: 1;', 'EngineOptions.more is new and required'],
    ['index', /export (?=\{ UserAuthorizer)/, 'export type ', 'UserAuthorizer is no longer exported by @gomq/engine'],
    ['index', /export type \{ WantedFloor.*/, '', 'WantedFloor is no longer exported by @gomq/engine'],
  ]
  const planted = new DeclaredTypes((path, text) =>
    faults
      .filter(([file]) => path.endsWith(`packages/engine/dist/${file}.d.ts`))
      .reduce((edited, [, from, to]) => edited.replace(from, to), text),
  )
  onTestFinished(() => planted.close())
  const breaks = breaksOf(planted, '0.2.0', '@gomq/engine').join('\n')
  for (const [, , , found] of faults) expect(breaks).toContain(found)
})

test('the comparison finds a lost member that was published as internal', () => {
  const planted = new DeclaredTypes((path, text) =>
    path.includes('packages/engine/dist/') ? text.replace(/restoreKeyOrders\(.*/, '') : text,
  )
  onTestFinished(() => planted.close())
  expect(breaksOf(planted, '0.7.0', '@gomq/engine')).toEqual([
    expect.stringContaining('GroupCommands.restoreKeyOrders'),
  ])
})
