import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { copySources } from '../../support/installing/copy-sources.js'
import { finish, PNPM } from '../../support/installing/packed-project.js'
import { registryEnvironment } from '../../support/installing/registry.js'

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url))

/** The libraries that applications use with GoMQ, and the tests that use them in the same way. */
const INTEGRATIONS = [
  { libraries: ['@nestjs/*', 'reflect-metadata', 'rxjs'], tests: ['packages/nestjs/test/'] },
  {
    libraries: ['zod', 'valibot'],
    tests: ['client/test/node/typed/', 'node/payload-updates/', 'contract/queues/saved-places'],
  },
  {
    libraries: ['pg', 'postgres', '@prisma/*', 'drizzle-orm', 'knex', 'kysely', 'typeorm'],
    tests: ['postgres/test/full/database/libraries', 'postgres/test/full/outbox.test'],
  },
  { libraries: ['@opentelemetry/*'], tests: ['contract/clients/tracing'] },
  { libraries: ['@aws-sdk/client-sqs'], tests: ['smoke/sqs.test'] },
  { libraries: ['mqtt'], tests: ['smoke/mqtt.test', 'mqtt/mqtt5.test'] },
]

/** A copy of the built repository, whose libraries the tests replace. */
let copy: string
beforeAll(() => {
  copy = mkdtempSync(join(tmpdir(), 'gomq-newest-'))
  copySources(copy)
  for (const parent of ['packages', 'apps', 'tools'])
    for (const name of readdirSync(join(ROOT, parent))) {
      const built = join(parent, name, 'dist')
      if (existsSync(join(ROOT, built))) cpSync(join(ROOT, built), join(copy, built), { recursive: true })
    }
})
afterAll(() => rmSync(copy, { recursive: true, force: true }))

test('our tests pass with the newest release of each library that GoMQ integrates with', async () => {
  await update(['--latest', ...INTEGRATIONS.flatMap(({ libraries }) => libraries)])
  await expectToPass(INTEGRATIONS.flatMap(({ tests }) => tests))
})

// Each orders the hooks of modules in another way than the release in the lockfile.
test.each(['10', '11'])('workers start last and end first with NestJS %s', async (major) => {
  await update(['common', 'core', 'microservices', 'testing'].map((name) => `@nestjs/${name}@${major}`))
  expect(readJson('packages/nestjs/node_modules/@nestjs/core/package.json').version.split('.')[0]).toBe(major)
  await expectToPass(['nestjs/test/workers/worker-hooks'])
})

function update(args: readonly string[]): Promise<void> {
  return run([PNPM, 'update', '--recursive', '--ignore-scripts', ...args], registryEnvironment())
}

/** @param paths  parts of the paths of test files */
async function expectToPass(paths: readonly string[]): Promise<void> {
  const options = ['--maxWorkers=1', '--reporter=default', '--reporter=json', '--outputFile=report.json']
  // The run around this one has the usual ports.
  await run(['node_modules/vitest/vitest.mjs', 'run', ...options, ...paths], {
    ...process.env,
    TEST_PORTS: '6700-7900',
  })
  const { testResults, numPassedTests, numTotalTests } = readJson('report.json')
  expect(numPassedTests, 'no test is skipped').toBe(numTotalTests)
  for (const path of paths)
    expect(testResults).toContainEqual(expect.objectContaining({ name: expect.stringContaining(path) }))
}

async function run(args: readonly string[], env: NodeJS.ProcessEnv): Promise<void> {
  const { code, stdout, stderr } = await finish(process.execPath, args, copy, '', env)
  expect(code, stdout + stderr).toBe(0)
}

function readJson(path: string) {
  return JSON.parse(readFileSync(join(copy, path), 'utf8'))
}
