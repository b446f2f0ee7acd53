import { readFileSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { printClient } from '../src/client-reference.js'
import { printMetrics } from '../src/metrics.js'
import { printEffect, printOperations } from '../src/operations.js'
import { printCommandPermissions, printPacketPermissions, printRoutePermissions } from '../src/permissions.js'
import { withPrinted } from '../src/printed-block.js'
import { printErrors, printPackets } from '../src/reference.js'

test.each([
  ['docs/reference/client.md', 'exports', () => printClient('client.md')],
  ['docs/reference/admin-client.md', 'exports', () => printClient('admin-client.md')],
  ['docs/internals/protocol.md', 'packets', printPackets],
  ['docs/reference/http.md', 'operations', printOperations],
  ['docs/reference/http.md', 'effect', printEffect],
  ['docs/reference/errors.md', 'errors', printErrors],
  ['docs/reference/metrics.md', 'metrics', printMetrics],
  ['docs/reference/rights.md', 'routes', printRoutePermissions],
  ['docs/reference/rights.md', 'packets', printPacketPermissions],
  ['docs/reference/rights.md', 'commands', printCommandPermissions],
])('%s shows the %s as they are (GOMQ_UPDATE_DOCS=1 writes them)', (path, name, print) => {
  const file = new URL(`../../../${path}`, import.meta.url)
  const page = readFileSync(file, 'utf8')
  const expected = withPrinted(page, name, print())
  if (process.env['GOMQ_UPDATE_DOCS']) writeFileSync(file, expected)
  else expect(page).toBe(expected)
})
