import { expect, test } from 'vitest'
import { ChangingIds } from '../../src/clients/changing-ids.js'
import { CLIENT_HISTORY_IDS_MAX } from '../../src/limits.js'

test('ever new client ids push out the oldest', () => {
  const ids = new ChangingIds(CLIENT_HISTORY_IDS_MAX)
  const use = (id: number) =>
    ids.handleEvent(`${id}`, { owner: 'a', host: 'a', clientId: `${id}`, isClosed: false }, undefined)
  const uses = Array.from({ length: CLIENT_HISTORY_IDS_MAX + 1 }, (_, id) => use(id))
  expect(use(1)).toBe(uses[1])
  expect(use(0)).not.toBe(uses[0])
})
