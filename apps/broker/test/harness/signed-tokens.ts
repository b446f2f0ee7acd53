import { createSecretKey, type KeyObject, randomBytes } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type JWTHeaderParameters, SignJWT } from 'jose'
import type { IClientOptions } from 'mqtt'
import { pino } from 'pino'
import { secretOfGenerated } from '../../src/node/users/secrets.js'
import { startBroker, temporaryDirectory } from './broker-process.js'
import { basic, itemsOf } from './http-client.js'
import { MqttTestClient } from './mqtt-client.js'

export const SECRET = createSecretKey(randomBytes(32))
export const PAGE_KEY = { ...SECRET.export({ format: 'jwk' }), alg: 'HS256', role: 'page' }
export const PAGE_ROLE = { subscribe: ['notices/%u/#'], publish: ['presence/%u'] }

const PASSWORD = 'correct horse'
const ALL = { publish: ['#'], subscribe: ['#'], administer: ['#'] }

export const inSeconds = (seconds: number) => Math.floor(Date.now() / 1000) + seconds

/** A token for `ann` that lasts an hour, unless `claims` say otherwise. */
export function sign(claims: object = {}, header: JWTHeaderParameters = { alg: 'HS256' }, key: KeyObject = SECRET) {
  return new SignJWT({ sub: 'ann', aud: 'gomq', exp: inSeconds(3600), ...claims }).setProtectedHeader(header).sign(key)
}

/** Starts a broker with `--jwt-keys`, the role `page` and the stored user `app`, who may do everything. */
export async function startWithTokens({
  keys = [PAGE_KEY] as object[],
  role = PAGE_ROLE as object,
  args = [] as string[],
} = {}) {
  const file = join(await temporaryDirectory(), 'keys.json')
  const writeKeys = (list: object[] | string) =>
    writeFile(file, typeof list === 'string' ? list : JSON.stringify({ keys: list }))
  await writeKeys(keys)
  const lines: string[] = []
  const log = pino({}, { write: (line) => void lines.push(line) })
  const broker = await startBroker(['--mqtt', '127.0.0.1:0', '--jwt-keys', file, ...args], undefined, log)
  const login = basic('app', PASSWORD)
  const connect = (options: IClientOptions) =>
    MqttTestClient.connect(broker, { protocolVersion: 5, keepalive: 3600, ...options })
  const change = (wanted: object) =>
    new Promise((resolve) =>
      broker.broker.command(({ users }, nowMs) => users.change(wanted as never, nowMs, undefined, resolve)),
    )
  const setRole = (permissions: object, name = 'page') =>
    change({ kind: 'putRole', role: { name, publish: [], subscribe: [], administer: [], ...permissions } })
  await setRole(role)
  return {
    broker,
    lines,
    writeKeys,
    change,
    setRole,
    connect,
    addApp: (keepsAnonymous = false) =>
      change({
        kind: 'addUser',
        keepsAnonymous,
        user: { name: 'app', secret: secretOfGenerated(PASSWORD), roles: [], ...ALL },
      }),
    app: (options: IClientOptions = {}) => connect({ username: 'app', password: PASSWORD, ...options }),
    page: async (sub: string, options: IClientOptions = {}) =>
      connect({ username: 'jwt', password: await sign({ sub }), ...options }),
    history: () => itemsOf(broker, '/v1/clients/history', login),
    read: async (path: string) =>
      (await fetch(`http://127.0.0.1:${broker.http!.port}${path}`, { headers: login })).text(),
  }
}
