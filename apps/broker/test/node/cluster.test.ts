import type { ClusterReplication } from '@gomq/cluster'
import { FEATURE_LEVEL_MAX } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { silentLog } from '../../src/broker-log.js'
import { joinCluster } from '../../src/node/cluster.js'
import { parseCommandLine } from '../../src/node/configuration/command-line.js'
import { loadConfiguration } from '../../src/node/configuration/load-configuration.js'
import { memoryDisk } from '../harness/memory-broker.js'

test('a member announces its --feature-level-max', async () => {
  const commandLine = parseCommandLine(['--etcd', 'http://127.0.0.1:1', '--node-id', 'a'], '1.2.3')
  if (commandLine.kind !== 'run') throw new Error('the command line asks for a text')
  const { configuration } = loadConfiguration(commandLine, { environment: {}, readFile: () => '' })
  const { membership } = await joinCluster(
    { ...configuration, featureLevelMax: 3 },
    memoryDisk().mount(),
    silentLog,
    undefined,
  )
  // It is not started, so it connects to nothing and needs no real log.
  const replication = membership.replicate({ log: { storeId: 's' } } as never) as ClusterReplication
  expect(replication.status.brokers).toMatchObject([
    { id: 'a', featureLevelMax: FEATURE_LEVEL_MAX, featureLevelHeld: 3 },
  ])
})
