import { expect, test } from 'vitest'
import { describeEtcdError } from '../../src/node/etcd-errors.js'

const describe = (message: string) => describeEtcdError(new Error(message), ['http://e:2379'], '/gomq/a/')

test("an error of etcd is reported in etcd's words, with what to do", () => {
  expect(describe('8 RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded')).toMatch(
    /^etcd at http:\/\/e:2379 refuses: etcdserver: mvcc: database space exceeded; .*alarm disarm/,
  )
  expect(describe('etcdserver: permission denied')).toContain('all keys that begin with /gomq/a/')
  expect(describe('etcdserver: user name is empty')).toMatch(/its authentication is on: .* --etcd-user and --etcd-pass/)
  expect(describe('etcdserver: authentication failed, invalid user ID or password')).toContain('see --etcd-user')
  expect(describe('14 UNAVAILABLE: No connection established. Last error: self-signed certificate')).toContain(
    '--etcd-ca',
  )
  expect(describe('14 UNAVAILABLE: etcdserver: no leader')).toContain('more than half of its members')
  expect(describe('etcdserver: something new')).toBe('etcd at http://e:2379 refuses: etcdserver: something new')
})

test('an error without an answer of etcd is reported as such', () => {
  expect(describe('14 UNAVAILABLE: connect ECONNREFUSED')).toBe(
    'etcd at http://e:2379 does not answer: connect ECONNREFUSED',
  )
})
