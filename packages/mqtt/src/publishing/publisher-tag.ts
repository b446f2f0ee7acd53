import { firstSequenceOf, type PublisherTagFields, producerEpochOf, producerIdOf, publisherTagOf } from '@gomq/protocol'

/**
 * Marks the batches of an MQTT client, so that the broker recognises them at delivery. An MQTT 5 client may ask not to
 * get its own messages. See {@link publisherTagOf}.
 */
export class PublisherTag implements PublisherTagFields {
  readonly firstSequence: number
  readonly producerEpoch: number

  /** @param username  undefined if the client sent none */
  constructor(clientId: string, username: string | undefined) {
    const { firstSequence, producerEpoch } = publisherTagOf(`${username ?? ''}\0${clientId}`)
    this.firstSequence = firstSequence
    this.producerEpoch = producerEpoch
  }

  /** Whether a batch, or its header, has this tag. */
  isOn(header: Uint8Array): boolean {
    return (
      firstSequenceOf(header) === this.firstSequence &&
      producerEpochOf(header) === this.producerEpoch &&
      producerIdOf(header) === 0
    )
  }
}
