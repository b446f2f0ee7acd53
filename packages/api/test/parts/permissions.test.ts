import { expect, test } from 'vitest'
import { PERMISSION_FIELDS } from '../../src/parts/permissions.js'

test.for(['publish', 'subscribe', 'administer', 'deny'] as const)('a rule of %s cannot have a comma', (name) => {
  const { parse } = PERMISSION_FIELDS[name]
  for (const rule of ['pay/cards,pay/salaries', 'pay/cards,', 'pay/#,mail'])
    expect(() => parse(['news', rule], name)).toThrow(`repeat the option, as in --${name} a --${name} b`)
  expect(parse(['pay/#', 'mail'], name)).toEqual(['pay/#', 'mail'])
})

test.for([
  [' pay/#', 'a level begins or ends with a space'],
  ['pay /#', 'a level begins or ends with a space'],
  ['pay/ cards', 'a level begins or ends with a space'],
  ['pay ', 'a level begins or ends with a space'],
  ['\ufeffpay/#', 'U+FEFF'],
  ['pay\u200b/#', 'U+200B'],
  ['pay\u200d/#', 'U+200D'],
  ['café\u200b', 'U+200B'],
  ['pay\u00a0roll', 'U+00A0'],
  ['pay\u00adroll', 'U+00AD'],
  ['home/%U/#', 'only %u, in lower case'],
  ['home/%C', 'only %u, in lower case'],
] as const)('the deny rule %j is refused, because it would deny nothing', ([rule, reason]) => {
  expect(() => PERMISSION_FIELDS.deny.parse(['news', rule], 'deny')).toThrow(reason)
  expect(PERMISSION_FIELDS.publish.parse([rule], 'publish')).toEqual([rule])
})

test('a deny rule may have spaces between words, other scripts, emoji and encoded bytes', () => {
  const rules = ['living room/#', 'home/%u/#', 'caf%C3%A9', 'می\u200cخواهم', '❤\ufe0f/#', '/a//b']
  expect(PERMISSION_FIELDS.deny.parse(rules, 'deny')).toEqual(rules)
})
