import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'

const LIST = 'packages/protocol/src/text/released-texts.ts'

/** A released text, and the files that write or read it. If this test fails, restore the text. */
const PINNED: [text: string, ...files: string[]][] = [
  ["'there is no room for more jobs now'", LIST],
  ['/\\bDISK_FULL\\b|the disk of (the broker|broker \\S+) is (nearly )?full/', LIST],
  ['/^its child ([0-9a-f]{24}) is (dead|cancelled)$/', LIST],
  ['`its child ', 'packages/engine/src/jobs/flows/child-failure.ts'],
  ["['the connection to the consumer was lost', 'the consumer gave no sign of life for']", LIST],
  ["'its lease ended before the consumer settled or extended it'", LIST],
  ['}]: ', 'packages/api/src/parts/job-list.ts'],
  ["groupDeleted: 'its group was deleted'", 'packages/protocol/src/jobs/cancel-reasons.ts'],
  ['/^(\\w+): (.*)$/s', 'packages/postgres/src/tracked-job.ts'],
]

test.each(PINNED)('the released text %s is unchanged', (text, ...files) => {
  const sourceOf = (file: string) => readFileSync(new URL(`../../../../${file}`, import.meta.url), 'utf8')
  expect(files.filter((file) => !sourceOf(file).includes(text))).toEqual([])
})
