import { expect, test } from 'vitest'
import { ClientPermissions } from '../../src/access/client-permissions.js'
import type { Permissions } from '../../src/state/users/user.js'

const permissionsOf = (some: Partial<Permissions>) =>
  new ClientPermissions({ publish: [], subscribe: [], administer: [], ...some }, { user: 'acme', clientId: null })

test.for<[Partial<Permissions>, boolean]>([
  [{ subscribe: ['#'] }, true],
  [{ subscribe: ['%u/#'] }, true],
  [{ administer: ['acme/+'] }, true],
  [{ publish: ['#'] }, false],
  [{ subscribe: ['acme/q/%u/#'] }, false],
  [{ subscribe: ['$events/#'] }, false],
  [{ subscribe: ['#'], deny: ['acme/#'] }, false],
  [{ subscribe: ['#'], deny: ['$events/#'] }, false],
])('%j lets a user read the events of acme/q: %s', ([permissions, may]) => {
  const granted = permissionsOf(permissions)
  for (const filter of ['$events/acme/q', '$share/g/$events/acme/q'])
    expect([granted.maySubscribe(filter), granted.readableOf(filter, true) !== undefined]).toEqual([may, may])
})

test('a wildcard reaches only the events of the queues that the user may list', () => {
  const granted = permissionsOf({ subscribe: ['%u/#'], administer: ['ops'], deny: ['acme/pay'] })
  expect(granted.readableOf('$events/#', false)).toBeUndefined()
  expect(granted.readableOf('$events/#', true)).toEqual({
    filters: ['$events/acme/#', '$events/ops'],
    denied: ['$events/acme/pay'],
  })
  expect([granted.maySubscribe('$events/acme/#'), granted.isDenied('$events/acme/pay')]).toEqual([false, true])
  expect(['$events/ops', '$events/acme/q'].map((topic) => granted.mayAdminister(topic))).toEqual([true, false])
})
