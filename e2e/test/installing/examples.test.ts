import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { finish } from '../support/installing/packed-project.js'

// The NestJS example runs in `packed-install.test.ts`, outside of the repository.
test('the example of an order service compiles, and its test passes', async () => {
  const folder = fileURLToPath(new URL('../../../examples/orders', import.meta.url))
  const { code, stdout } = await finish('npm', ['test'], folder)
  expect(code, stdout).toBe(0)
})
