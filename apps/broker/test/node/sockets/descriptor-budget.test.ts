import { assert, boolean, integer, property } from 'fast-check'
import { expect, test } from 'vitest'
import {
  descriptorLimit,
  parseLimit,
  refusalsMax,
  shareDescriptors,
} from '../../../src/node/sockets/descriptor-budget.js'

const alone = { connectionsMax: 10_000, httpConnectionsMax: 2_000, hasHttp: true, isInCluster: false }

test('a high or unknown limit changes nothing', () => {
  const asked = { connectionsMax: 10_000, httpConnectionsMax: 2_000, linksMax: 10_000, openSegmentsMax: 64 }
  expect(shareDescriptors(1_048_576, alone)).toEqual(asked)
  expect(shareDescriptors(1_048_576, { ...alone, httpConnectionsMax: 50_000 }).httpConnectionsMax).toBe(50_000)
  expect(shareDescriptors(undefined, alone)).toEqual(asked)
})

test('with a low limit files have precedence, and connections share the rest', () => {
  const shared = { connectionsMax: 636, httpConnectionsMax: 180, linksMax: 0, openSegmentsMax: 64 }
  expect(shareDescriptors(1024, alone)).toEqual(shared)
  const few = shareDescriptors(1024, { ...alone, connectionsMax: 100 })
  expect(few).toEqual({ connectionsMax: 100, httpConnectionsMax: 783, linksMax: 0, openSegmentsMax: 64 })
})

test('everything that can be open at the same time stays below the limit', () => {
  assert(
    property(
      integer({ min: 160, max: 30_000 }),
      integer({ min: 1, max: 20_000 }),
      boolean(),
      boolean(),
      (limit, connectionsMax, hasHttp, isInCluster) => {
        const budget = shareDescriptors(limit, { ...alone, connectionsMax, hasHttp, isInCluster })
        expect(budget.connectionsMax).toBeGreaterThan(0)
        expect(budget.connectionsMax).toBeLessThanOrEqual(connectionsMax)
        const native = budget.connectionsMax + refusalsMax(budget.connectionsMax)
        const http = hasHttp ? budget.httpConnectionsMax * (isInCluster ? 2 : 1) : 0
        expect(budget.linksMax).toBeGreaterThanOrEqual(0)
        expect(native + http + budget.linksMax + budget.openSegmentsMax + 64).toBeLessThanOrEqual(limit)
      },
    ),
  )
})

test('a limit that is too low for a broker is refused, with the lowest possible one', () => {
  expect(() => shareDescriptors(64, alone)).toThrow(
    'this process may have 64 files and connections open, and a broker needs 96 at least',
  )
  expect(shareDescriptors(96, alone).connectionsMax).toBeGreaterThan(0)
})

test('the limit is read from the text that Linux provides', () => {
  const limits = (soft: string) =>
    `Limit                     Soft Limit           Hard Limit           Units     \nMax open files            ${soft}                 4096                 files     \n`
  expect(parseLimit(limits('1024'))).toBe(1024)
  expect(parseLimit(limits('unlimited'))).toBeUndefined()
  if (process.platform === 'linux') expect(descriptorLimit()).toBeGreaterThan(0)
})
