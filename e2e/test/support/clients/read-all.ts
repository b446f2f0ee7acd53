import { connect, type Message } from '@gomq/client'

/** The texts of all stored messages that match the filter, in the order of offsets. */
export async function readAll(url: string | readonly string[], filter: string): Promise<string[]> {
  return (await readMessages(url, filter)).map((message) => message.text)
}

/** A half-open range of offsets that retention removed before a reader reached them. */
export interface Missed {
  readonly from: number
  readonly to: number
}

/**
 * Reads all stored messages that match the filter, in the order of offsets.
 * @param missed  receives the ranges that the broker reported as missed
 */
export async function readMessages(
  url: string | readonly string[],
  filter: string,
  missed: Missed[] = [],
): Promise<Message[]> {
  await using mq = await connect(url)
  mq.on('missed', ({ from, to }) => missed.push({ from, to }))
  const subscription = await mq.subscribe([filter], { qos: 0, from: 'earliest', untilEnd: true })
  const messages: Message[] = []
  for await (const message of subscription) messages.push(message)
  return messages
}

/** The next `count` messages of a subscription. */
export async function take(subscription: AsyncIterable<Message>, count: number): Promise<Message[]> {
  const messages: Message[] = []
  for await (const message of subscription) {
    messages.push(message)
    if (messages.length === count) break
  }
  return messages
}
