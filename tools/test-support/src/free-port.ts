import { randomInt } from 'node:crypto'
import { createServer } from 'node:net'

/**
 * The range is below the ephemeral ports (from 32,768 on Linux), because an outgoing connection could take such a port
 * while a server restarts. Concurrent test runs can use separate ranges, such as `TEST_PORTS=12000-22000`.
 */
const [RANGE_MIN = 0, RANGE_END = 0] = (process.env['TEST_PORTS'] ?? '12000-32000').split('-').map(Number)
/** Each vitest process uses its own part of the range. */
const PARTS = 5
const PART_PORTS = Math.floor((RANGE_END - RANGE_MIN) / PARTS)
const PORT_MIN = RANGE_MIN + (Number(process.env['VITEST_POOL_ID'] ?? 0) % PARTS) * PART_PORTS
const given = new Set<number>()

/**
 * A loopback port on which no program listens now, and which this function has not returned before. It stays free while
 * the server that uses it is restarted.
 */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = randomInt(PORT_MIN, PORT_MIN + PART_PORTS)
    if (given.has(port) || !(await canListen(port))) continue
    given.add(port)
    return port
  }
}

function canListen(port: number): Promise<boolean> {
  const server = createServer()
  return new Promise((resolve) => {
    server.once('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
  })
}
