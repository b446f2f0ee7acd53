import { DeliveredRecords, type GroupSettingsPart, PacketType, type SettleOutcome } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { TcpClient } from './tcp-client.js'

/** A message that the broker delivered to a consumer of a group. */
export interface Handed {
  readonly dispatchId: number
  readonly attempt: number
  readonly offset: number
  readonly value: string
}

/** A consumer of a group that speaks the native protocol packet by packet. */
export class GroupConsumer {
  readonly client: TcpClient
  #requestId = 1

  private constructor(client: TcpClient) {
    this.client = client
  }

  /** Joins the group, and creates it if it does not exist. */
  static async join(
    port: number,
    group: string,
    settings: GroupSettingsPart = {},
    clientId: string = group,
  ): Promise<GroupConsumer> {
    const client = await TcpClient.connect(port, clientId)
    client.send({
      ...{ type: PacketType.JOIN, requestId: 1, subscriptionId: 1, group, settings },
      ...{ from: { kind: 'earliest' }, creditMessages: 1000, creditBytes: 1_000_000 },
    })
    await client.queue.take(PacketType.JOINED)
    return new GroupConsumer(client)
  }

  /** The next `count` messages. */
  async take(count: number): Promise<Handed[]> {
    const handed: Handed[] = []
    while (handed.length < count) {
      const packet = await this.client.queue.take(PacketType.DISPATCH)
      const { dispatchId, attempt } = packet
      const records = DeliveredRecords.ofPacket(packet, crc32)
      for (let i = 0; i < records.count; i++)
        handed.push({
          dispatchId,
          attempt,
          offset: records.offsetAt(i),
          value: new TextDecoder().decode(records.record(i).value),
        })
    }
    return handed
  }

  /** Settles messages and waits until the outcome is stored safely. */
  async settle(
    messages: readonly Handed[],
    outcome: SettleOutcome = 'done',
    reason: string | null = null,
  ): Promise<void> {
    this.client.send({
      ...{ type: PacketType.SETTLE, requestId: ++this.#requestId, subscriptionId: 1, outcome, delayMs: null, reason },
      messages: messages.flatMap(({ dispatchId, offset }) => [dispatchId, offset, offset + 1]),
    })
    await this.client.queue.take(PacketType.SETTLED)
  }

  /** Breaks the connection. */
  close(): void {
    this.client.close()
  }
}
