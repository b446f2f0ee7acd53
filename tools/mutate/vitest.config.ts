import { defineConfig } from 'vitest/config'
import all from '../../vitest.config.js'

// Only the unit tests of `npm test` run from the source that Stryker has changed.
const [unit] = all({ mode: 'quick', command: 'serve' }).test!.projects as [{ test: object }]

export default defineConfig({ ...unit, test: { ...unit.test, maxWorkers: 1 } })
