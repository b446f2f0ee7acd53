import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import type { Configuration } from '../../../../apps/broker/src/node/configuration/configuration.js'
import { loadConfiguration } from '../../../../apps/broker/src/node/configuration/load-configuration.js'
import { environmentOf, instructionsOf, lastStage } from '../../src/dockerfile.js'

const root = new URL('../../../../', import.meta.url)
const read = (path: string) => readFileSync(new URL(path, root), 'utf8')

interface Compose {
  readonly services: Readonly<
    Record<
      string,
      {
        readonly build: { readonly context: string; readonly dockerfile: string }
        readonly environment: Readonly<Record<string, string>>
        readonly ports: readonly string[]
        readonly volumes: readonly string[]
        readonly stop_grace_period: string
        readonly entrypoint?: readonly string[]
        readonly init: boolean
        readonly profiles?: readonly string[]
      }
    >
  >
  readonly volumes: Readonly<Record<string, unknown>>
}

const dockerfile = instructionsOf(read('apps/broker/Dockerfile'))
const environment = environmentOf(dockerfile)
const compose = parse(read('docker-compose.yml'), { merge: true }) as Compose
const service = compose.services['gomq']!

/** The configuration that a broker reads from these variables. A variable that is not an option fails the test. */
function configurationOf(variables: Record<string, string>): Configuration {
  const sources = { environment: variables, readFile: () => '' }
  const loaded = loadConfiguration({ kind: 'run', configFile: undefined, values: new Map() }, sources)
  expect(loaded.unknownVariables).toEqual([])
  return loaded.configuration
}

describe('the image', () => {
  test('sets variables that are options, listens beyond the container and keeps its data in the volume', () => {
    const { tcp, http, mqtt, dataDir, insecure, requireLogin, readyFile } = configurationOf(environment)
    expect([tcp.host, http!.host, mqtt!.host]).toEqual(['0.0.0.0', '0.0.0.0', '0.0.0.0'])
    expect({ insecure, requireLogin }).toEqual({ insecure: false, requireLogin: true })
    expect(lastStage(dockerfile, 'EXPOSE')).toEqual([`${tcp.port} ${http!.port} ${mqtt!.port}`])
    expect(lastStage(dockerfile, 'VOLUME')).toEqual([dataDir, dirname(readyFile!)])
    expect(lastStage(dockerfile, 'RUN')).toContain(`install -d -o node -g node ${dataDir}`)
  })

  test('runs as its own user, is stopped by SIGTERM and reports whether it is ready', () => {
    expect(lastStage(dockerfile, 'USER')).toEqual(['node'])
    expect(lastStage(dockerfile, 'STOPSIGNAL')).toEqual(['SIGTERM'])
    expect(lastStage(dockerfile, 'HEALTHCHECK')[0]).toContain('/broker/bin/gomq-health.js')
    expect(configurationOf(environment).readyFile).toBe('/tmp/gomq-ready')
  })

  test('starts the program of the package without a shell in between', () => {
    const [program, ...rest] = JSON.parse(lastStage(dockerfile, 'ENTRYPOINT')[0]!) as string[]
    const file = rest.pop()
    expect([program, rest]).toEqual(['node', []])
    expect(lastStage(dockerfile, 'COPY')[0]).toBe('--from=build /broker /broker')
    expect(existsSync(new URL(file!.replace('/broker/', 'apps/broker/'), root)), file).toBe(true)
  })

  test('has a version of Node.js that the packages support, the same in both stages', () => {
    const images = dockerfile
      .filter(({ name }) => name === 'FROM')
      .map(({ text }) => text.split(' ').find((word) => !word.startsWith('--')))
    const { engines } = JSON.parse(read('package.json')) as { engines: { node: string } }
    expect(images).toEqual(['node:26-slim', 'node:26-slim'])
    expect(engines.node).toBe('>=26.1.0')
  })

  test('is built from the sources, without earlier builds or installed packages', () => {
    const ignored = read('.dockerignore').trim().split('\n')
    expect(ignored).toEqual(expect.arrayContaining(['**/node_modules', '**/dist', '**/gomq-data', '.git']))
  })
})

describe('docker-compose.yml, one broker', () => {
  test('builds the image from existing files', () => {
    expect(service.build.context).toBe('.')
    expect(existsSync(new URL(service.build.dockerfile, root))).toBe(true)
  })

  test('sets variables that are options, in addition to those of the image', () => {
    const configuration = configurationOf({ ...environment, ...service.environment })
    expect(configuration).toMatchObject({ httpHosts: ['gomq'], insecure: true })
    const [, profile] = /^COMPOSE_PROFILES=(.*)$/m.exec(read('.env'))!
    const started = Object.entries(compose.services).filter(([, { profiles }]) => profiles!.includes(profile!))
    expect(started.map(([name]) => name)).toEqual(['gomq'])
  })

  test('publishes the ports of the image only on the loopback interface', () => {
    const ports = lastStage(dockerfile, 'EXPOSE')[0]!.split(' ')
    expect(service.ports).toEqual(ports.map((port) => `127.0.0.1:${port}:${port}`))
  })

  test('keeps the data in a declared volume', () => {
    const [volume, path] = service.volumes[0]!.split(':')
    expect(Object.keys(compose.volumes)).toContain(volume)
    expect(path).toBe(environment['GOMQ_DATA_DIR'])
  })

  test('gives the broker enough time to stop', () => {
    const graceMs = Number(/^(\d+)s$/.exec(service.stop_grace_period)![1]) * 1000
    expect(graceMs).toBeGreaterThan(configurationOf(environment).shutdownTimeoutMs)
    expect(service.init).toBe(true)
  })
})

describe('docker-compose.yml, a cluster', () => {
  const members = Object.entries(compose.services).filter(([, { profiles }]) => profiles?.includes('cluster'))
  const { etcd, 'needs-GOMQ_CLUSTER_SECRET': check, ...brokers } = Object.fromEntries(members)
  // The variable that the user's shell must set.
  const given = (variables: Readonly<Record<string, string>>) =>
    Object.fromEntries(
      Object.entries(variables).map(([name, value]) => [
        name,
        /^\$\{GOMQ_CLUSTER_SECRET:-\}$/.test(value) ? 'a secret' : value,
      ]),
    )
  const configurations = Object.values(brokers).map((it) =>
    configurationOf({ ...environment, ...given(it.environment) }),
  )

  test('has an etcd and three brokers of one cluster, each with its own name, disk and published port', () => {
    expect(etcd).toBeDefined()
    expect(configurations.map(({ nodeId }) => nodeId)).toEqual(['b1', 'b2', 'b3'])
    expect(configurations.map(({ etcd: urls, cluster: name, replicas }) => [urls, name, replicas])).toEqual(
      Array(3).fill([['http://etcd:2379'], 'demo', 3]),
    )
    expect(Object.values(brokers).map(({ ports }) => ports)).toEqual(
      [0, 1, 2].map((i) => [`127.0.0.1:${9000 + i}:9010`, `127.0.0.1:${8000 + i}:8000`, `127.0.0.1:${1883 + i}:1883`]),
    )
    const volumes = Object.values(compose.services)
      .filter((it) => it !== check)
      .map((it) => it.volumes[0]!.split(':')[0])
    expect(new Set(volumes).size).toBe(7)
    expect(Object.keys(compose.volumes)).toEqual(volumes)
  })

  test('starts no broker without its secret, and says what is missing', (context) => {
    if (process.platform === 'win32') context.skip('needs a POSIX shell')
    const depends_on = { 'needs-GOMQ_CLUSTER_SECRET': { condition: 'service_completed_successfully' } }
    expect(Object.values(brokers)).toMatchObject(Array(3).fill({ depends_on }))
    const [shell, ...args] = check!.entrypoint!.map((word) => word.replaceAll('$$', '$'))
    const run = (env: Record<string, string>) => spawnSync(shell!, args, { env, encoding: 'utf8' })
    expect(run(given(check!.environment)).status).toBe(0)
    const { status, stderr } = run({ GOMQ_CLUSTER_SECRET: '' })
    expect(status).toBeGreaterThan(0)
    expect(stderr).toContain('GOMQ_CLUSTER_SECRET: the cluster needs this variable')
  })

  test('gives clients the published ports, while brokers reach each other by name', () => {
    for (const [i, [name, { ports }]] of Object.entries(brokers).entries()) {
      const { advertiseTcp, advertiseHttp, advertiseReplication, http, replication, clusterSecret } = configurations[i]!
      const { tcp, tcpInside, advertiseTcpInside } = configurations[i]!
      expect(ports[0]).toBe(`${advertiseTcp!.host}:${advertiseTcp!.port}:${tcp.port}`)
      expect(advertiseTcpInside).toEqual({ host: name, port: tcpInside!.port })
      expect(advertiseHttp).toEqual({ host: name, port: http!.port })
      expect(advertiseReplication).toEqual({ host: name, port: replication.port })
      expect(clusterSecret).toBe('a secret')
    }
  })

  test('gives each broker enough time to stop', () => {
    for (const [i, { stop_grace_period: grace, init }] of Object.values(brokers).entries()) {
      expect(Number(/^(\d+)s$/.exec(grace)![1]) * 1000).toBeGreaterThan(configurations[i]!.shutdownTimeoutMs)
      expect(init).toBe(true)
    }
  })
})

test('docker-compose.yml builds the image at each start, so that it runs none of an older release', () => {
  for (const name of ['gomq', 'needs-GOMQ_CLUSTER_SECRET', 'gomq-archived'])
    expect(compose.services[name], name).toMatchObject({ pull_policy: 'build' })
})

test('docker-compose.yml has a broker that archives to its S3 server, with the credentials of that server', () => {
  const { s3, 'gomq-archived': broker } = compose.services
  expect([s3!.profiles, broker!.profiles, s3!.ports]).toEqual([['archive'], ['archive'], undefined])
  expect(broker!.environment).toMatchObject({ ...s3!.environment, AWS_ENDPOINT_URL: 'http://s3:8333' })
  expect(configurationOf({ ...environment, ...broker!.environment }).archive).toBe('s3://gomq/archive')
})
