import { expect, test } from 'vitest'
import { ClientPermissions } from '../../src/access/client-permissions.js'
import type { Permissions } from '../../src/state/users/user.js'

const rightsOf = (some: Partial<Permissions>) =>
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
  const rights = rightsOf(permissions)
  for (const filter of ['$events/acme/q', '$share/g/$events/acme/q'])
    expect([rights.maySubscribe(filter), rights.readableOf(filter, true) !== undefined]).toEqual([may, may])
})

test('a wildcard reaches only the events of the queues that the user may list', () => {
  const rights = rightsOf({ subscribe: ['%u/#'], administer: ['ops'], deny: ['acme/pay'] })
  expect(rights.readableOf('$events/#', false)).toBeUndefined()
  expect(rights.readableOf('$events/#', true)).toEqual({
    filters: ['$events/acme/#', '$events/ops'],
    denied: ['$events/acme/pay'],
  })
  expect([rights.maySubscribe('$events/acme/#'), rights.isDenied('$events/acme/pay')]).toEqual([false, true])
  expect(['$events/ops', '$events/acme/q'].map((topic) => rights.mayAdminister(topic))).toEqual([true, false])
})
