import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { connect as today } from '@gomq/client'
import { expect } from 'vitest'
import { type Answer, AS_ROOT, ask, authorize, bearer, finish, person } from '../clients/sign-on.js'
import { ROOT } from '../clients/users.js'
import type { BrokerProcess } from '../processes/broker-process.js'
import { TestProvider } from '../processes/test-provider.js'
import { temporaryDirectory } from '../temporary-directory.js'
import type { HostedBroker, RunningBroker } from './hosted-broker.js'
import { HOUR_MS } from './queue-jobs.js'
import { HALVES, leaveHalves } from './queue-uses.js'

/** The state that {@link leaveSignOn} created. */
interface LeftSignOn {
  readonly writtenAtMs: number
  /** The answer to each person's first sign-in. */
  readonly sessions: Readonly<Record<string, Answer>>
}

/**
 * Creates users of single sign-on with open and ended sessions, and users that a users file has or had. Then kills the
 * broker.
 * @param connect  from the release that writes the data
 */
export async function leaveSignOn(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<LeftSignOn> {
  using provider = await TestProvider.start()
  provider.register([broker.httpUrl])
  const folder = temporaryDirectory()
  await broker.restart({ env: provider.env, args: [...broker.args, '--users-file', writeUsersFile(folder, [])] })
  const mq = await connect(broker.url, { username: ROOT.name, password: ROOT.password })
  const signIn = async (name: string, claims = {}) =>
    finish(broker, await authorize(broker, provider, person(name, claims)))
  const reload = (names: readonly string[]) => {
    writeUsersFile(folder, names)
    process.kill(broker.pid, 'SIGHUP')
  }
  const sessions: Record<string, Answer> = {}
  const declared: string[] = []
  const { writtenAtMs } = await leaveHalves(broker, mq, beforeKill, async (half) => {
    for (const name of [`${half}-ann`, `${half}-leaver`]) {
      sessions[name] = await signIn(name)
      expect(sessions[name].status).toBe(200)
    }
    await signIn(`${half}-leaver`, { groups: [] })

    declared.push(`${half}-declared`)
    reload([...declared, `${half}-deleted`])
    await expect.poll(() => userOf(broker, `${half}-deleted`)).toBeDefined()
    reload(declared)
    await expect.poll(() => lockedUsersOf(broker)).toBe(declared.length)
  })
  return { writtenAtMs, sessions }
}

/** Checks that a broker lets in the same people as the broker of {@link leaveSignOn}, and for as long. */
export async function expectSignOn(broker: HostedBroker, { writtenAtMs, sessions }: LeftSignOn): Promise<void> {
  const statusOf = async (name: string, request = 'GET /v1/users', body?: object) =>
    (await ask(broker, request, bearer(sessions[name]!), body)).status
  for (const half of HALVES) {
    const name = `${half}-ann@example.com`
    expect(await userOf(broker, name)).toMatchObject({ login: 'oidc', roles: ['operator'] })
    expect(await statusOf(`${half}-ann`)).toBe(200)
    expect(await statusOf(`${half}-ann`, 'PUT /v1/users', { name, login: 'generated' })).toBe(403)
    expect(await statusOf(`${half}-leaver`)).toBe(401)
  }
  expect(await lockedUsersOf(broker)).toBe(HALVES.length)

  await broker.restart({
    args: ['--users-file', writeUsersFile(temporaryDirectory(), [])],
    writtenAtMs: writtenAtMs + 12 * HOUR_MS,
  })
  await expect.poll(() => lockedUsersOf(broker)).toBe(2 * HALVES.length)
  for (const half of HALVES) expect(await statusOf(`${half}-ann`)).toBe(401)
}

/** Declares these users beside {@link ROOT}. @returns the path of the file */
function writeUsersFile(folder: string, names: readonly string[]): string {
  const path = join(folder, 'users.json')
  const root = { name: ROOT.name, administer: ['#'], publish: ['#'], passwordFile: 'password' }
  const users = [root, ...names.map((name) => ({ name, login: 'certificate' }))]
  writeFileSync(join(folder, root.passwordFile), ROOT.password, { mode: 0o600 })
  writeFileSync(path, JSON.stringify({ roles: [{ name: 'operator', administer: ['#'] }], users }))
  return path
}

async function userOf(broker: RunningBroker, name: string): Promise<object | undefined> {
  return (await ask(broker, 'GET /v1/users', AS_ROOT)).items?.find((user) => user['name'] === name)
}

/** The number of users that were deleted from the users file, and still exist. */
async function lockedUsersOf(broker: RunningBroker): Promise<number | undefined> {
  return (await ask(broker, 'GET /v1/users', AS_ROOT)).items?.filter((user) => user['isLocked']).length
}
