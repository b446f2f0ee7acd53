import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { ACCEPTED_TYPE_CHANGES } from '../../../../e2e/releases/accepted-type-changes.js'
import { RELEASED, TESTED } from '../../../../e2e/releases/versions.js'
import { INTERNAL_IS_GONE } from '../../src/comparison.js'
import { DeclaredTypes } from '../../src/declared-types.js'

const NEWEST = RELEASED.at(-1)!

let types: DeclaredTypes
beforeAll(() => {
  types = new DeclaredTypes(TESTED)
})
afterAll(() => types.close())

function breaksOf(declared: DeclaredTypes, release: string, entry?: string): string[] {
  const changes = ACCEPTED_TYPE_CHANGES.filter(({ releases }) => releases.includes(release))
  const accepted = new Set(changes.flatMap(({ declarations }) => declarations))
  const isAccepted = (name: string) => accepted.has(name) || accepted.has(name.replace(/\..*/, '.*'))
  // Internal members of earlier releases were removed on purpose.
  const keepsInternals = RELEASED.indexOf(release) >= RELEASED.indexOf('0.7.0')
  return declared
    .breaksSince(release, isAccepted, entry)
    .filter(({ problem }) => keepsInternals || problem !== INTERNAL_IS_GONE)
    .map(({ name, problem, via }) => `${name} ${problem}${via.length > 0 ? ` (through ${via.join(' > ')})` : ''}`)
}

test.each(TESTED)('every entry point declares what it did in release %s', (release) => {
  expect(breaksOf(types, release), 'keep the old form as a deprecated alias, in deprecated.ts').toEqual([])
})

// Only one tier runs the other tests.
if (TESTED.includes(NEWEST)) {
  test('a new public export or member is listed', async () => {
    const exports = Object.entries(types.newExports()).flatMap(([entry, names]) =>
      names.map((name) => `${entry} ${name}`),
    )
    await expect(
      [...exports, ...types.changedMembers().added].map((line) => `${line}\n`).join(''),
      'the next release promises it for good: add it to the file, or else tag the member @internal or move the export to ./internal',
    ).toMatchFileSnapshot('../../../../e2e/releases/new-exports.txt')
  })

  test('every member of the last release stays, also behind one that is marked as internal', () => {
    expect(types.changedMembers().lost).toEqual([])
  })

  test('planted members are found with all that they lead to, and so is a lost one', () => {
    const planted = new DeclaredTypes([NEWEST], (path, text) =>
      path.includes('packages/engine/dist/')
        ? text
            .replace('export interface GroupHistory {', 'interface Planted { deep: 1 }\n$& planted?: Planted[];')
            .replace('class JobMoves {', '$&\n/** @unstable */\nplanted(options: { flag: true }): void;')
            .replace(/(class LateFinishes .*?) finish\([^\n]*/s, '$1')
            .replaceAll(/\bMoveRequest\b/g, 'OnlyRenamed')
        : text,
    )
    onTestFinished(() => planted.close())
    const known = types.changedMembers('@gomq/engine').added
    const { added, lost } = planted.changedMembers('@gomq/engine')
    expect(lost).toContain('LateFinishes.finish')
    expect(added.filter((name) => !known.includes(name))).toEqual([
      'GroupHistory.planted',
      'JobMoves.planted',
      'JobMoves.planted(0).flag',
      'Planted.deep',
    ])
  })

  test('a class of the engine is free to change until an export lets programs obtain it', () => {
    const addedWith = (exported: string) => {
      const planted = new DeclaredTypes([NEWEST], (path, text) => {
        if (path.endsWith('packages/engine/dist/index.d.ts'))
          return `${text}\n${exported} { groupView as planted } from './groups/operating/group-view.js';`
        return path.includes('packages/engine/dist/') ? text.replace('class MessageStates {', '$& planted: 1;') : text
      })
      onTestFinished(() => planted.close())
      return planted.changedMembers('@gomq/engine').added
    }
    expect(addedWith('export type')).not.toContain('MessageStates.planted')
    expect(addedWith('export')).toContain('MessageStates.planted')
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
    const planted = new DeclaredTypes(['0.2.0'], (path, text) =>
      faults
        .filter(([file]) => path.endsWith(`packages/engine/dist/${file}.d.ts`))
        .reduce((edited, [, from, to]) => edited.replace(from, to), text),
    )
    onTestFinished(() => planted.close())
    const breaks = breaksOf(planted, '0.2.0', '@gomq/engine').join('\n')
    for (const [, , , found] of faults) expect(breaks).toContain(found)
  })

  test('the comparison finds a lost member that was published as internal', () => {
    const planted = new DeclaredTypes(['0.7.0'], (path, text) =>
      path.includes('packages/engine/dist/') ? text.replace(/restoreKeyOrders\(.*/, '') : text,
    )
    onTestFinished(() => planted.close())
    expect(breaksOf(planted, '0.7.0', '@gomq/engine')).toEqual([
      expect.stringContaining('GroupCommands.restoreKeyOrders'),
    ])
  })
}
