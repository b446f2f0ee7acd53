import { expect, test } from 'vitest'
import { rolesOfClaim } from '../../../../src/node/users/sign-on/single-sign-on.js'

const ROLES = [
  { group: 'ops', role: 'admin' },
  { group: 'sre', role: 'admin' },
  { group: 'dev', role: 'viewer' },
]

test('a claim with one group or a list gives each role once', () => {
  expect(rolesOfClaim('dev', ROLES)).toEqual(['viewer'])
  expect(rolesOfClaim(['ops', 'sre', 'dev', 'sales'], ROLES)).toEqual(['admin', 'viewer'])
})

test.each(['devops', 'ops-guests', 'op', 'OPS', 'ops,dev', '', null])(
  'only the exact name of a group gives its role, not %j',
  (group) => {
    expect(rolesOfClaim(group, ROLES)).toEqual([])
    expect(rolesOfClaim([group], ROLES)).toEqual([])
  },
)
