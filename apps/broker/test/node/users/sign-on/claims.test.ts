import { expect, test } from 'vitest'
import { admissionOf, type ClaimRules, needsUserInfo, withUserInfo } from '../../../../src/node/users/sign-on/claims.js'

const email = 'ann@example.com'
const GUID = '0760b6cf-170e-4a14-91b3-4b78e0739963'
const oidcRoles = ['ops', 'sre', GUID, email, 'example.com'].map((group) => ({ group, role: 'on-call' }))
const by = (oidcGroupsClaim: string, oidcNameClaim = 'email'): ClaimRules => ({
  oidcGroupsClaim,
  oidcNameClaim,
  oidcRoles,
})
const BY_LOGIN = by('groups', 'preferred_username')
const UNVERIFIED = { email, email_verified: false, preferred_username: 'ann' }
const tokenOf = (claims: object) => ({ iss: 'i', sub: 's', ...claims })

type Row = [what: string, rules: ClaimRules, token: object, userInfo: Record<string, unknown> | null, expected: string]

/** Also checks that userinfo is asked exactly if the row has an answer of it. */
function admit([, rules, claims, info]: Row) {
  expect(needsUserInfo(tokenOf(claims), rules)).toBe(info !== null)
  return admissionOf(withUserInfo(tokenOf(claims), info ?? {}), rules)
}

test.for<Row>([
  ['Google', by('hd'), { email, email_verified: true, hd: 'example.com' }, null, email],
  ['Auth0', by('https://example.com/roles'), { email, 'https://example.com/roles': ['ops'] }, null, email],
  ['Dex', by('groups'), { email, email_verified: true, groups: ['ops', 'sre', 'sales'] }, null, email],
  ['Entra', by('groups'), { email, groups: [GUID] }, null, email],
  ['Entra, by address', by('email'), { email }, { email }, email],
  ['Cognito', by('cognito:groups'), { email, email_verified: 'true', 'cognito:groups': ['ops'] }, null, email],
  ['Okta', by('groups'), { email }, { email, email_verified: true, groups: ['ops'] }, email],
  ['Okta, by address', by('email'), { email }, { email, email_verified: true }, email],
  [
    'Keycloak',
    by('realm_access.roles', 'preferred_username'),
    { ...UNVERIFIED, realm_access: { roles: ['ops'] } },
    null,
    'ann',
  ],
  [
    'Keycloak, by client',
    by('resource_access.mq.web.roles'),
    { email, resource_access: { mq: {}, 'mq.web': { roles: ['ops'] } } },
    null,
    email,
  ],
  ['Authentik', BY_LOGIN, { ...UNVERIFIED, groups: ['ops'] }, null, 'ann'],
  ['LemonLDAP::NG', by('groups'), {}, { email, groups: 'ops' }, email],
])('the claims of %s give a name, and each role once', (row) => {
  expect(admit(row)).toEqual({ name: row[4], roles: ['on-call'] })
})

test.for<Row>([
  ['an address that only userinfo doubts', by('email'), { email }, UNVERIFIED, 'not verified'],
  ['an unverified name', by('groups'), { email, email_verified: 'False', groups: 'ops' }, null, '--oidc-name-claim'],
  [
    'an unverified login',
    BY_LOGIN,
    { ...UNVERIFIED, preferred_username: 'Ann@example.com', groups: 'ops' },
    null,
    'not verified',
  ],
  ['a role by address', by('email', 'sub'), UNVERIFIED, null, 'not verified'],
  ['a role by another claim', by('mail', 'sub'), { mail: email, email_verified: false }, null, 'not verified'],
  ['a role by domain', by('hd', 'sub'), { ...UNVERIFIED, hd: 'example.com' }, null, 'not verified'],
  ['no name', by('groups'), { groups: 'ops', email_verified: false }, {}, '--oidc-name-claim'],
])('a person is refused for %s, and keeps earlier sessions', (row) => {
  expect(admit(row)).toEqual({ refusal: expect.stringContaining(row[4]) })
})

test.for<Row>([
  ['other groups', by('groups'), { email, groups: ['/ops', 'a\u202eb'] }, null, 'but "/ops", "a\\u{202e}b";'],
  ['many groups', by('groups'), { email, groups: Array(900).fill('g') }, null, '"g", and 880 more'],
  ['no groups', by('groups'), { email }, {}, 'missing or empty'],
  ['the overflow of Entra', by('groups'), { email, _claim_names: { groups: 'src1' } }, {}, 'above 200'],
  ['its short form', by('groups'), { email, hasgroups: true }, {}, 'above 200'],
  ['another verified address', by('email'), { email }, { email: 'eve@x', email_verified: true }, 'eve@x'],
])('a person with %s has no role', (row) => {
  expect(admit(row)).toEqual({ refusal: expect.stringContaining(row[4]), hasNoRole: true })
})

test.each(['devops', 'ops-guests', 'op', 'OPS', 'ops,dev', '', null])(
  'only the exact name of a group gives its role, not %j',
  (group) => {
    for (const groups of [group, [group]])
      expect(admissionOf(tokenOf({ email, groups }), by('groups'))).toMatchObject({ hasNoRole: true })
  },
)
