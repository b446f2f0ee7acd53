import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { missing } from '@gomq/test-support/node'
import { temporaryDirectory } from '../temporary-directory.js'

/** Why tests cannot use HAProxy; undefined if they can. */
export const haproxyMissing: string | undefined = missing('haproxy')

/** Starts a TCP load balancer that uses its servers in turn, even those that are down. It listens a moment later. */
export function startHaproxy(address: string, servers: readonly string[]): AsyncDisposable {
  const lines = [
    ...['listen brokers', 'mode tcp', `bind ${address}`, 'balance roundrobin', 'retries 0'],
    ...['connect', 'client', 'server'].map((what) => `timeout ${what} 10m`),
    ...servers.map((server, i) => `server b${i} ${server}`),
  ]
  return startHaproxyWith(lines.join('\n'))
}

/** Starts HAProxy with these sections. It listens a moment later. */
export function startHaproxyWith(sections: string): AsyncDisposable {
  const file = join(temporaryDirectory(), 'haproxy.cfg')
  writeFileSync(file, `global\nmaxconn 100\n${sections}\n`)
  const child = spawn('haproxy', ['-db', '-f', file], { stdio: 'inherit' })
  const ended = once(child, 'exit')
  return {
    [Symbol.asyncDispose]: async () => {
      child.kill('SIGKILL')
      await ended
    },
  }
}
