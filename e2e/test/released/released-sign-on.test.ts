import { createHash } from 'node:crypto'
import { expect, test } from 'vitest'
import { TESTED } from '../../releases/versions.js'
import { AS_ROOT, addRootAndRole, ask, authorize, bearer, finish, person, start } from '../support/clients/sign-on.js'
import { authorizationOf } from '../support/clients/users.js'
import { BROKER_MAIN, BrokerProcess } from '../support/processes/broker-process.js'
import type { ClusterAnswer } from '../support/processes/cluster-processes.js'
import { ClusterProcesses } from '../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../support/processes/etcd-process.js'
import { TestProvider } from '../support/processes/test-provider.js'
import { levelOf, Release } from '../support/released/release.js'
import { until } from '../support/until.js'

skipWithoutEtcd()

if (TESTED.includes('0.7.0'))
  test('a rolling upgrade from 0.7.0 to single sign-on, and the way back, let in nobody else', async () => {
    using release = new Release('0.7.0')
    using provider = await TestProvider.start()
    await using cluster = await ClusterProcesses.start({
      main: release.broker,
      args: ['--mqtt', 'off'],
      env: provider.env,
    })
    const first = await cluster.leader()
    const [second, third] = cluster.others(first) as [BrokerProcess, BrokerProcess]
    provider.register([first.httpUrl])
    await addRootAndRole(first)
    const status = async (at: BrokerProcess) => (await ask(at, 'GET /v1/cluster', AS_ROOT)) as Partial<ClusterAnswer>
    const switchTo = async (main: string, broker: BrokerProcess) => {
      await broker.stop()
      await broker.restart({ main })
      await until('the broker is ready', async () => (await ask(broker, 'GET /readyz')).status === 200)
      await until(
        'all are in sync',
        async () => (await status(broker)).brokers?.filter(({ isInSync }) => isInSync).length === 3,
      )
    }
    const { featureLevel } = await status(first)

    await switchTo(BROKER_MAIN, second)
    expect((await start(second)).status, 'the old leader has no such route').toBe(401)
    await switchTo(BROKER_MAIN, third)
    // The old broker now follows, and stores what the sign-ins write.
    await switchTo(release.broker, first)
    const leaver = await finish(first, await authorize(first, provider, person('leaver')))
    expect(leaver.status).toBe(200)
    await finish(first, await authorize(first, provider, person('leaver', { groups: [] })))
    const returned = await authorize(first, provider, person('ann', { groups: 'developers' }))
    await switchTo(BROKER_MAIN, first)
    const ann = await finish(first, returned)

    const hash = createHash('sha256')
      .update(JSON.stringify([provider.issuer, 'ann']))
      .digest('base64url')
    const expectOnlyAnn = async (broker: BrokerProcess, passwords: readonly string[]) => {
      expect((await ask(broker, 'GET /v1/users', bearer(ann))).items).toMatchObject([{ roles: ['monitor'] }])
      const logins = passwords.map((password) => ({
        authorization: authorizationOf({ name: 'ann@example.com', password }),
      }))
      for (const login of [{}, bearer(leaver), ...logins])
        expect((await ask(broker, 'GET /v1/users', login)).status).toBe(401)
    }
    const passwords = ['', `oidc$${hash}`, JSON.stringify([provider.issuer, 'ann'])]
    await expectOnlyAnn(first, passwords)
    for (const broker of cluster.brokers) {
      await switchTo(release.broker, broker)
      await expectOnlyAnn(broker, [])
    }
    await expectOnlyAnn(first, passwords)
    expect(
      (await ask(first, 'PUT /v1/users', bearer(ann), { name: 'ann@example.com', login: 'generated' })).status,
    ).toBe(403)
    expect(await status(first)).toMatchObject({ featureLevel })
  })

test.each(TESTED.filter((version) => levelOf(version) >= 8))(
  'a user that a sign-in at release %s has added still belongs to the same person',
  async (version) => {
    using release = new Release(version)
    using provider = await TestProvider.start()
    await using broker = await BrokerProcess.start({ main: release.broker, args: ['--mqtt', 'off'], env: provider.env })
    provider.register([broker.httpUrl])
    await addRootAndRole(broker)
    const signIn = async (subject: string) =>
      (await finish(broker, await authorize(broker, provider, person(subject, { email: 'ann@example.com' })))).status
    expect(await signIn('ann')).toBe(200)
    await broker.restart({ main: BROKER_MAIN })
    expect([await signIn('namesake'), await signIn('ann')]).toEqual([401, 200])
  },
)
