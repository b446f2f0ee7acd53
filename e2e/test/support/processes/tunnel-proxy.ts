import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { pipeline } from 'node:stream'

/** An HTTP proxy that opens tunnels to ports on loopback. */
export interface TunnelProxy extends Disposable {
  /** Has the first {@link login}. */
  readonly url: string
  /** The `user:password` that it demands. */
  login: string
  tunnels: number
}

export async function startTunnelProxy(): Promise<TunnelProxy> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const proxy = {
    url: `http://gomq:open%40sesame@127.0.0.1:${(server.address() as AddressInfo).port}`,
    login: 'gomq:open@sesame',
    tunnels: 0,
    [Symbol.dispose]: () => void server.close(),
  }
  server.on('connect', ({ headers, url }, socket) => {
    socket.on('error', () => undefined)
    if (headers['proxy-authorization'] !== `Basic ${btoa(proxy.login)}`)
      return void socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n')
    proxy.tunnels++
    socket.write('HTTP/1.1 200 OK\r\n\r\n')
    pipeline(socket, connect(Number(url!.split(':')[1]), '127.0.0.1'), socket, () => undefined)
  })
  return proxy
}
