import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { finish } from '../../support/installing/packed-project.js'

// The NestJS example runs in `packed-install.test.ts`, outside of the repository.
test('the test of the order service passes', async () => {
  const folder = fileURLToPath(new URL('../../../../examples/orders', import.meta.url))
  // Not `npm test`, which would compile again while other tests start the demo from these files.
  const { code, stdout } = await finish(process.execPath, ['--test', 'dist/shop.test.js'], folder)
  expect(code, stdout).toBe(0)
})
