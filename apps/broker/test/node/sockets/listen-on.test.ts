import { expect, test } from 'vitest'
import { listenOn } from '../../../src/node/sockets/listen-on.js'

const failure = (port: number, code: string) =>
  listenOn('http', { host: '127.0.0.1', port }, () => Promise.reject(Object.assign(new Error(), { code })))

test('if port 8000 is taken, the error names the web servers that use it too', async () => {
  await expect(failure(8000, 'EADDRINUSE')).rejects.toThrow(
    /^cannot listen on 127.0.0.1:8000 \(EADDRINUSE\); Django's runserver and uvicorn .* another address with --http$/,
  )
})

test('another port, or another error, does not blame those web servers', async () => {
  await expect(failure(8001, 'EADDRINUSE')).rejects.toThrow('(EADDRINUSE); stop the program that uses it')
  await expect(failure(8000, 'EADDRNOTAVAIL')).rejects.toThrow('(EADDRNOTAVAIL); choose an address of this machine')
})
