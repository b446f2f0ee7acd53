import { pino } from 'pino'
import { onTestFinished } from 'vitest'
import type { Broker } from '../../src/broker.js'
import { HTTP_CONNECTIONS_MAX } from '../../src/limits.js'
import { createHttpServer } from '../../src/node/http/http-server.js'

/** Starts the HTTP server of a member. `leaderHttp()` gives the leader's address. */
export async function startMember(
  leaderHttp: () => string | undefined,
  known: object = {},
  epoch: () => number = () => 1,
  onMade?: (broker: { state: string }) => void,
  connectionsMax: number = HTTP_CONNECTIONS_MAX,
  leaderWaitMs = 50,
): Promise<string> {
  const broker = {
    id: 'member',
    state: 'following',
    disk: { isFull: false },
    get leader() {
      const http = leaderHttp()
      return http === undefined ? undefined : { id: 'l', epoch: epoch(), addresses: { tcp: '', http, replication: '' } }
    },
    cluster: { clusterUuid: '', replicas: 3, epoch: 1, role: 'member', highWatermark: 0, brokers: [] },
    ...known,
  } as unknown as Broker
  onMade?.(broker)
  const server = createHttpServer({
    broker,
    messageBytesMax: 1024 ** 2,
    httpHosts: [],
    connectionsMax,
    leaderWaitMs,
    log: pino({ level: 'silent' }),
  })
  onTestFinished(async () => {
    server.server.closeAllConnections()
    await server.close()
  })
  return await server.listen({ host: '127.0.0.1', port: 0 })
}
