import { afterEach, expect, test, vi } from 'vitest'
import { z } from 'zod'
import { checkValue } from '../../../src/node/typed/check-value.js'

afterEach(() => void vi.restoreAllMocks())

const SAMPLES: [string, z.ZodType, unknown][] = [
  ['bigint', z.bigint(), 7n],
  ['URL', z.instanceof(URL), new URL('https://example.com')],
  ['Set', z.set(z.number()), new Set([1])],
  ['Map', z.map(z.string(), z.number()), new Map([['a', 1]])],
  ['bigint in an async schema', z.bigint().refine(async () => true), 7n],
  ['Set whose check throws on an array', z.custom((set) => (set as Set<number>).has(1)), new Set([1])],
]

test.for(SAMPLES)('a %s fits as it is given, with one warning', async ([name, field, value]) => {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
  const schema = z.object({ field })
  await checkValue(name, schema, { field: value })
  await checkValue(name, schema, { field: value })
  expect(warn.mock.calls).toEqual([[expect.stringContaining(`"${name}" is sent`), 'GomqWarning']])
})

test('a Buffer fits as it arrives, alone and in an object', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
  await checkValue('files', z.instanceof(Buffer), Uint8Array.of(1))
  await checkValue('files', z.object({ pdf: z.instanceof(Buffer) }), { pdf: Buffer.of(1) })
  expect(warn).not.toHaveBeenCalled()
})

test.for([z.bigint(), z.number()])('a refusal names only the field that fits in neither form', (id) => {
  const check = () => checkValue('orders', z.object({ id, to: z.string() }), { id: 7n, to: 1 })
  expect(check).toThrow(expect.objectContaining({ issues: [expect.objectContaining({ path: ['to'] })] }))
})

test('a payload that arrives unchanged is checked once, and the caller gets what the schema throws', () => {
  const validate = vi.fn(() => expect.unreachable('broken schema'))
  const schema = { '~standard': { version: 1, vendor: 'test', validate } } as const
  expect(() => checkValue('orders', schema, { id: 7 })).toThrow('broken schema')
  expect(validate).toHaveBeenCalledOnce()
})

test('a refusal lists the issues of one form, and not what the other form throws', async () => {
  const schema = z.custom((set) => (set as Set<number>).has(1))
  await expect(checkValue('orders', schema, new Set([2]))).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
})
