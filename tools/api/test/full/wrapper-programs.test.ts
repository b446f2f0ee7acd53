import { beforeAll, expect, test } from 'vitest'
import { ACCEPTED_TYPE_CHANGES } from '../../../../e2e/releases/accepted-type-changes.js'
import { TESTED } from '../../../../e2e/releases/versions.js'
import { compileWrappers, type WrapperOutcome } from '../../src/wrapper-programs.js'

let outcomes: Map<string, WrapperOutcome>
beforeAll(() => {
  outcomes = compileWrappers(TESTED)
})

test.each(TESTED)('strict programs that wrap the client of release %s compile against this version', (release) => {
  const { released, broken } = outcomes.get(release)!
  expect(released.map(({ name }) => name)).toEqual(expect.arrayContaining(['GomqClient.publish', 'PublishOptions.key']))
  const changes = ACCEPTED_TYPE_CHANGES.filter(({ releases }) => releases.includes(release))
  const accepted = changes.flatMap(({ wrappers = [] }) => wrappers)
  expect(broken.filter(({ name }) => !accepted.includes(name)).map(({ text }) => text)).toEqual([])
  expect([...new Set(broken.map(({ name }) => name))].sort(), 'take off what is no difference').toEqual(accepted.sort())
})
