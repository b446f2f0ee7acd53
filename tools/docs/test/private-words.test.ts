import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { privateWordsOfConsole, privateWordsOfPage } from '../src/private-words.js'

const root = new URL('../../../', import.meta.url)

const filesOf = (folder: string, name: RegExp) =>
  readdirSync(new URL(folder, root), { recursive: true, encoding: 'utf8' })
    .filter((path) => name.test(path))
    .map((path) => `${folder}/${path}`)

const foundIn = (paths: readonly string[], find: (text: string) => string[]) =>
  paths.flatMap((path) => find(readFileSync(new URL(path, root), 'utf8')).map((found) => `${path}:${found}`))

test('the pages for users have the usual words', () => {
  const pages = [
    ...filesOf('docs/guides', /\.md$/),
    ...['README.md', 'docs/tutorial.md', 'docs/benchmarks/index.md', 'examples/README.md'],
    ...filesOf('docs/operating', /\.md$/),
    ...filesOf('docs/reference', /\.md$/),
    ...['ops/alerts.yml', 'ops/dashboard.json'],
  ]
  expect(foundIn(pages, privateWordsOfPage)).toEqual([])
})

test('the console has the usual words', () => {
  expect(foundIn(filesOf('apps/console/src', /\.(tsx?|html)$/), privateWordsOfConsole)).toEqual([])
})

test('a private word of a page is named with its line and the usual word', () => {
  expect(privateWordsOfPage('```console\n3 to hand out\n```\nMend it, as `IN WORK` says.')).toEqual([
    "4: 'Mend' is not the usual word; write: fix",
  ])
  expect(privateWordsOfPage('It may be given up to ten times, as in work queues. We recommend it.')).toEqual([])
})

test('the console may have private words in comments and names, but not in labels', () => {
  expect(privateWordsOfConsole('/** Given up. */\n// In work.\n<MoveGroup label="Forget" />')).toEqual([
    "3: 'Forget' is not the usual word; write: Discard",
  ])
})

test.each(['It runs also if it is late', 'You lack the rights.', 'Troubles', 'See the page of a job'])(
  '%j is found in a page, a text and a label',
  (text) => {
    expect(privateWordsOfPage(text)).toHaveLength(1)
    expect(privateWordsOfConsole(`<p title="${text}">${text}</p>`)).toHaveLength(2)
  },
)

test('released names and ordinary English are not found', () => {
  const page = '### Troubles\ntroubles(): Promise<Troubles>\nSee rights.md, and also if you use /v1/troubles.'
  expect(privateWordsOfPage(page)).toEqual([])
  expect(privateWordsOfConsole('const rights = of({ troubles }: Troubles)')).toEqual([])
})
