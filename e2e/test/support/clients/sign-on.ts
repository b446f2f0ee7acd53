import type { BrokerProcess } from '../processes/broker-process.js'
import type { TestProvider } from '../processes/test-provider.js'
import { addUser, authorizationOf, ROOT } from './users.js'

/** The status of an answer, with the fields of its body. */
export interface Answer {
  readonly status: number
  readonly token?: string
  readonly url?: string
  readonly items?: readonly Record<string, unknown>[]
  readonly [field: string]: unknown
}

type HeaderMap = Readonly<Record<string, string>>

export const AS_ROOT: HeaderMap = { authorization: authorizationOf(ROOT) }

export function bearer({ token }: Answer): HeaderMap {
  return { authorization: `Bearer ${token}` }
}

/** @param request  method and path */
export async function ask(
  broker: Pick<BrokerProcess, 'httpUrl'>,
  request: string,
  headers: HeaderMap = {},
  body?: object,
): Promise<Answer> {
  const [method = '', path] = request.split(' ')
  const answer = await fetch(broker.httpUrl + path, {
    method,
    headers: { 'content-type': 'application/json', ...headers },
    ...(body && { body: JSON.stringify(body) }),
  })
  return { ...((await answer.json()) as object), status: answer.status }
}

/** Adds {@link ROOT}, and the role `operator`, which makes an administrator. */
export async function addRootAndRole(broker: BrokerProcess, more: object = {}): Promise<void> {
  await addUser(broker.httpUrl, { ...ROOT, ...more, administer: ['#'] })
  await ask(broker, 'PUT /v1/roles', AS_ROOT, { name: 'operator', administer: ['#'] })
}

/** The claims of somebody whose group gives the role `operator`. */
export function person(sub: string, claims: object = {}): TestProvider['person'] {
  return { sub, email: `${sub}@example.com`, groups: ['/teams/sre'], ...claims }
}

export function start(broker: BrokerProcess): Promise<Answer> {
  return ask(broker, 'POST /v1/sign-in/start', {}, { redirectUri: `${broker.httpUrl}/` })
}

/** Does what the console does until it is back from the provider. @returns the body for {@link finish} */
export async function authorize(
  broker: BrokerProcess,
  provider: TestProvider,
  who: TestProvider['person'],
): Promise<object> {
  const { status, url, ...checks } = await start(broker)
  if (status !== 200) throw new Error(JSON.stringify(checks))
  provider.person = who
  return { ...checks, url: await provider.visit(url!) }
}

export function finish(broker: BrokerProcess, returned: object): Promise<Answer> {
  return ask(broker, 'POST /v1/sign-in/finish', {}, returned)
}
