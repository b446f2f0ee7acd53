import { SeededRandom } from '@gomq/protocol/testing'
import type { ISubscription } from 'mqtt-packet'

/** A message or will. No two of a program have the same topic and payload. */
export interface Message {
  readonly topic: string
  readonly payload: string
  readonly qos: 0 | 1 | 2
  readonly retain: boolean
}

type Action =
  /** Takes the session over if the client is connected. */
  | { readonly does: 'connect'; readonly version: 4 | 5; readonly isKept: boolean; readonly will?: Message }
  | { readonly does: 'subscribe'; readonly filter: ISubscription; readonly identifier: number }
  | { readonly does: 'unsubscribe'; readonly filter: string }
  | { readonly does: 'publish'; readonly message: Message }
  | { readonly does: 'flood'; readonly messages: readonly Message[] }
  /** After `stall` the client acknowledges nothing, until `acknowledge` or its next connection. */
  | { readonly does: 'stall' | 'acknowledge' }
  /** Everything that the broker sends on this connection from now on is lost. */
  | { readonly does: 'lose' }
  | { readonly does: 'drop' | 'disconnect' }

/** What one client does next. */
export type Step = Action & {
  readonly client: string
  /** Another client's step, which begins as soon as this one has its CONNACK or SUBACK. */
  readonly meanwhile?: Step
}

const STEPS = 60
const QOS = [0, 1, 2] as const
const TOPICS = ['a/x', 'a/y', 'b']
const DISJOINT_FILTERS = ['a/+', 'b/#']
const OVERLAPPING_FILTERS = ['#', 'a/+', 'a/x']

/** Ends the payload of each message that is published with QoS 0. */
export const QOS_0_MARK = '~'

interface Client {
  readonly name: string
  readonly version: 4 | 5
  readonly overlaps: boolean
  readonly usesNoLocal: boolean
  readonly keepsRetain: boolean
  state: 'away' | 'connected' | 'losing'
  hasWill: boolean
}

/** The steps of three clients. */
export function randomProgram(seed: number): Step[] {
  const random = new SeededRandom(seed)
  const clients = ['p', 'q', 'r'].map((name): Client => {
    const habits = { overlaps: random.chance(0.5), usesNoLocal: random.chance(0.3), keepsRetain: random.chance(0.5) }
    return { name, version: random.pick([4, 5, 5]), ...habits, state: 'away', hasWill: false }
  })
  const steps: Step[] = []
  const uncleared = new Set(TOPICS)

  function message(): Message {
    const [topic, qos] = [random.pick(TOPICS), random.pick(QOS)]
    if (qos > 0 && random.chance(0.1) && uncleared.delete(topic)) return { topic, payload: '', qos, retain: true }
    return { topic, payload: `m${steps.length}${qos === 0 ? QOS_0_MARK : ''}`, qos, retain: random.chance(0.3) }
  }

  function connect(client: Client): Action {
    // Accepted difference: Mosquitto may discard the will at a takeover.
    if (client.state !== 'away' && client.hasWill) return leave(client, 'drop')
    client.state = 'connected'
    // Accepted difference: No Local does not hold back a client's own will.
    client.hasWill = !client.usesNoLocal && random.chance(0.5)
    const { version, hasWill } = client
    return { does: 'connect', version, isKept: random.chance(0.85), ...(hasWill && { will: message() }) }
  }

  function leave(client: Client, does: 'drop' | 'disconnect'): Action {
    client.state = 'away'
    return { does }
  }

  function subscribe({ version, overlaps, usesNoLocal, keepsRetain }: Client, topic: string): Action {
    const filter = { topic, qos: random.pick(QOS) }
    if (version === 4) return { does: 'subscribe', filter, identifier: 0 }
    // Accepted differences: Mosquitto cannot change `nl` and `rap`, and ignores `nl` for retained messages. GoMQ's one
    // copy for several filters has only one retain flag.
    const nl = usesNoLocal && topic === 'a/+'
    const options = { nl, rap: keepsRetain && !overlaps, rh: nl ? 2 : random.below(3) }
    return { does: 'subscribe', filter: { ...filter, ...options }, identifier: random.chance(0.8) ? steps.length : 0 }
  }

  function next(client: Client): Action {
    const filter = random.pick(client.overlaps ? OVERLAPPING_FILTERS : DISJOINT_FILTERS)
    const roll = random.below(100)
    if (client.state !== 'connected' || roll < 6) return connect(client)
    if (roll < 35) return subscribe(client, filter)
    if (roll < 39) return { does: 'unsubscribe', filter }
    if (roll < 74) return { does: 'publish', message: message() }
    if (roll < 86) return { does: random.pick(['stall', 'stall', 'acknowledge']) }
    if (roll < 95) return leave(client, random.pick(['drop', 'drop', 'disconnect']))
    client.state = 'losing'
    return { does: 'lose' }
  }

  while (steps.length < STEPS) {
    const client = random.pick(clients)
    steps.push({ client: client.name, ...next(client) })
  }
  return steps
}
