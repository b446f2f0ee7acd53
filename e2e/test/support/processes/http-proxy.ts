import { once } from 'node:events'
import { createServer, request } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { pipeline } from 'node:stream'

/** An HTTP proxy that forwards requests and opens tunnels, both to ports on loopback. */
export interface HttpProxy extends Disposable {
  /** Has the first {@link login}. */
  readonly url: string
  /** The `user:password` that it demands. */
  login: string
  requests: number
}

export async function startHttpProxy(): Promise<HttpProxy> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const proxy = {
    url: `http://gomq:open%40sesame@127.0.0.1:${(server.address() as AddressInfo).port}`,
    login: 'gomq:open@sesame',
    requests: 0,
    [Symbol.dispose]: () => void server.close(),
  }
  server.on('request', (incoming, outgoing) => {
    const { method, headers, url } = incoming
    if (headers['proxy-authorization'] !== `Basic ${btoa(proxy.login)}`) return void outgoing.writeHead(407).end()
    proxy.requests++
    const { port, pathname, search } = new URL(url!)
    const forwarded = request({ host: '127.0.0.1', port, path: pathname + search, method, headers }, (answer) =>
      answer.pipe(outgoing.writeHead(answer.statusCode!, answer.headers)),
    )
    incoming.pipe(forwarded.on('error', () => outgoing.destroy()))
  })
  server.on('connect', ({ headers, url }, socket) => {
    socket.on('error', () => undefined)
    if (headers['proxy-authorization'] !== `Basic ${btoa(proxy.login)}`)
      return void socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n')
    proxy.requests++
    socket.write('HTTP/1.1 200 OK\r\n\r\n')
    pipeline(socket, connect(Number(url!.split(':')[1]), '127.0.0.1'), socket, () => undefined)
  })
  return proxy
}
