import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePort } from '@gomq/test-support'
import { missing } from '@gomq/test-support/node'
import { until } from '../until.js'

/** Why tests cannot use nginx; undefined if they can. */
export const nginxMissing: string | undefined = missing('nginx')

/** Starts nginx with one server on a free port. @param directives  the content of its block `server` */
export async function startNginx(directives: string): Promise<AsyncDisposable & { readonly url: string }> {
  const directory = mkdtempSync(join(tmpdir(), 'gomq-nginx-'))
  const address = `127.0.0.1:${await freePort()}`
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`)
  writeFileSync(
    join(directory, 'nginx.conf'),
    `daemon off; master_process off; pid nginx.pid; events {}
    http { access_log off; ${paths.join(' ')} server { listen ${address}; location = /ready { return 204; } ${directives} } }`,
  )
  const child = spawn('nginx', ['-p', directory, '-c', 'nginx.conf', '-e', 'stderr'], { stdio: 'inherit' })
  const ended = once(child, 'exit')
  const url = `http://${address}`
  await until('nginx answers', async () => (await fetch(`${url}/ready`).catch(() => undefined)) !== undefined)
  return {
    url,
    [Symbol.asyncDispose]: async () => {
      child.kill('SIGKILL')
      await ended
      rmSync(directory, { recursive: true, force: true })
    },
  }
}
