import { get as getPlain } from 'node:http'
import { get as getTls } from 'node:https'
import { type StopResult, waitToStop } from '@gomq/cluster'
import { errorMessage } from '@gomq/protocol'
import type { BrokerLog } from '../broker-log.js'
import { clusterPorts, replicationAddress } from './cluster-ports.js'
import type { Configuration } from './configuration/configuration.js'
import { configureProcess } from './configuration/process-configuration.js'
import { createStderrLogger } from './logging/logger.js'
import { ExitCode, exitCodeFor } from './status/exit-code.js'
import { certificatesOf } from './tls/server-certificates.js'

// The program `gomq-pre-stop`. It reads the options of the broker in the same way as the broker does.

const loaded = configureProcess()
if (loaded !== undefined) {
  const { log, output } = createStderrLogger(loaded.configuration)
  let code: number
  try {
    const { mayStop, reason } = await wait(loaded.configuration, log)
    if (mayStop) log.info({ reason }, 'the broker may stop')
    else log.warn({ reason }, 'the wait is given up; publishes may pause while the broker is stopped')
    code = mayStop ? ExitCode.OK : ExitCode.TEMPORARY
  } catch (error) {
    log.fatal({ reason: errorMessage(error) }, 'the cluster cannot be asked')
    code = exitCodeFor(error)
  }
  output.flushSync()
  process.exit(code)
}

async function wait(configuration: Configuration, log: BrokerLog): Promise<StopResult> {
  const { etcd, nodeId: id, leaseMs, preStopTimeoutMs: timeoutMs } = configuration
  if (etcd.length === 0) return { mayStop: true, reason: 'it is in no cluster' }
  const { newCoordinator, transport, clock } = await clusterPorts(
    configuration,
    log,
    await certificatesOf(configuration, log),
  )
  return await waitToStop({
    id,
    address: replicationAddress(configuration),
    timeoutMs,
    leaseMs,
    coordinator: newCoordinator(),
    transport,
    clock,
    isReady: () => isReady(configuration),
    onWaiting: (reason) => log.info({ reason }, 'the broker should not stop yet'),
  })
}

/** Asks the broker's `/readyz`. */
async function isReady({ http, tlsCert, leaseMs }: Configuration): Promise<boolean> {
  if (http === undefined) return false
  const get = tlsCert === undefined ? getPlain : getTls
  // The request is local and has no secret, and the certificate is for other host names.
  const options = { ...http, path: '/readyz', rejectUnauthorized: false, signal: AbortSignal.timeout(leaseMs) }
  return await new Promise((resolve) => {
    get(options, (response) => resolve(response.resume().statusCode === 200)).on('error', () => resolve(false))
  })
}
