import type { ServerResponse } from 'node:http'
import type { Server } from 'node:net'
import { clearInterval, setInterval } from '@gomq/protocol/node'

/** Node.js has no event for the call of `server.close`, so each server with open streams is checked this often. */
const CHECK_MS = 500

const streamsOf = new WeakMap<Server, Set<ServerResponse>>()

/**
 * Ends a stream when its server begins to close. The server waits for all its responses, and a job may wait for days.
 * The page then resumes at another server.
 */
export function endWithItsServer(response: ServerResponse): void {
  const { socket } = response.req
  const { server } = socket as { server?: Server }
  if (typeof server?.getConnections !== 'function' || socket.destroyed) return
  const streams = streamsOf.get(server) ?? watch(server)
  streams.add(response)
  for (const emitter of [socket, response]) emitter.once('close', () => streams.delete(response))
}

function watch(server: Server): Set<ServerResponse> {
  const streams = new Set<ServerResponse>()
  streamsOf.set(server, streams)
  const timer = setInterval(() => {
    if (streams.size === 0) {
      clearInterval(timer)
      streamsOf.delete(server)
    } else if (!server.listening)
      // A server that is handed its connections never listens, and counts none.
      server.getConnections((_, count) => count > 0 && streams.forEach(end))
  }, CHECK_MS).unref()
  return streams
}

/** A page that does not read would keep an ended response open. */
function end(response: ServerResponse): void {
  if (response.writableEnded || response.writableNeedDrain) response.destroy()
  else response.end()
}
