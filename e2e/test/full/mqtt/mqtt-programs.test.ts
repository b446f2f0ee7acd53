import { beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { CertificateAuthority } from '../../support/clients/certificates.js'
import { MqttSubscriber, mqttPrograms, publishWith } from '../../support/clients/mqtt-programs.js'
import { embeddedBroker, portOf } from '../../support/processes/embedded-broker.js'
import { until } from '../../support/until.js'

/** Starts a broker for one test. Returns the flags that connect to it. */
async function startBroker(options: Readonly<Record<string, string>> = {}): Promise<string[]> {
  const broker = await embeddedBroker({ mqtt: '127.0.0.1:0', ...options })
  return ['-h', '127.0.0.1', '-p', `${portOf(broker.mqttUrl!)}`]
}

/** The first `count` messages that a subscriber has received. */
async function messagesOf(subscriber: MqttSubscriber, count: number): Promise<readonly string[]> {
  await until(`${count} messages come`, () => Promise.resolve(subscriber.messages.length >= count))
  return subscriber.messages
}

describe.each(mqttPrograms)('$name', (programs) => {
  beforeEach(({ skip }) => skip(programs.missing !== undefined, programs.missing))

  test.each(['mqttv31', 'mqttv311', 'mqttv5'])('exchange messages of QoS 0, 1 and 2 with %s', async (version) => {
    const address = [...(await startBroker()), '-V', version]
    const subscriber = await MqttSubscriber.start(programs, [...address, '-i', 'reader', '-t', 'home/+', '-q', '2'])
    for (const qos of ['0', '1', '2'])
      await publishWith(programs, [...address, '-i', 'writer', '-t', 'home/hall', '-q', qos, '-m', `${qos} degrees`])
    const expected = ['0 0 home/hall 0 degrees', '0 1 home/hall 1 degrees', '0 2 home/hall 2 degrees']
    expect(await messagesOf(subscriber, 3)).toEqual(expected)
  })

  if (programs.haveWebSocket)
    test('exchange messages over WebSocket', async () => {
      const { httpUrl } = await embeddedBroker({ mqtt: '127.0.0.1:0' })
      const address = ['-h', '127.0.0.1', '-p', `${portOf(httpUrl!)}`, '--websocket']
      const subscriber = await MqttSubscriber.start(programs, [...address, '-t', 'home/+', '-q', '1'])
      await publishWith(programs, [...address, '-t', 'home/hall', '-q', '1', '-m', '21 degrees'])
      expect(await messagesOf(subscriber, 1)).toEqual(['0 1 home/hall 21 degrees'])
    })

  describe.each(['mqttv311', 'mqttv5'])('with %s', (version) => {
    test('receive retained messages, but none of a topic that was cleared', async () => {
      const address = [...(await startBroker()), '-V', version]
      await publishWith(programs, [...address, '-t', 'state/a', '-q', '1', '-r', '-m', 'cleared'])
      await publishWith(programs, [...address, '-t', 'state/a', '-q', '1', '-r', '-n'])
      await publishWith(programs, [...address, '-t', 'state/b', '-q', '1', '-r', '-m', 'kept'])
      const subscriber = await MqttSubscriber.start(programs, [...address, '-t', 'state/#', '-q', '1'])
      expect(await messagesOf(subscriber, 1)).toEqual(['1 1 state/b kept'])
      await publishWith(programs, [...address, '-t', 'state/b', '-q', '1', '-r', '-m', 'new'])
      expect(await messagesOf(subscriber, 2)).toEqual(['1 1 state/b kept', '0 1 state/b new'])
    })

    test('publish the will of a client that is killed, and keep its messages in the session until it comes back', async () => {
      const address = [...(await startBroker()), '-V', version]
      const witness = await MqttSubscriber.start(programs, [...address, '-t', 'wills/#', '-q', '1'])
      const will = ['--will-topic', 'wills/device', '--will-payload', 'gone', '--will-qos', '1']
      const device = [...address, '-i', 'device', '-c', '-t', 'orders/#', '-q', '2']
      const before = await MqttSubscriber.start(programs, [...device, ...will])
      await publishWith(programs, [...address, '-t', 'orders/1', '-q', '2', '-m', 'before'])
      expect(await messagesOf(before, 1)).toEqual(['0 2 orders/1 before'])
      await before.kill()
      expect(await messagesOf(witness, 1)).toEqual(['0 1 wills/device gone'])
      for (const qos of ['1', '2'])
        await publishWith(programs, [...address, '-t', `orders/${qos}`, '-q', qos, '-m', 'meanwhile'])
      const after = await MqttSubscriber.start(programs, device)
      expect(await messagesOf(after, 2)).toEqual(['0 1 orders/1 meanwhile', '0 2 orders/2 meanwhile'])
    })

    test("connect over TLS if they trust the broker's certificate authority, and refuse to if they do not", async () => {
      const authorities = [new CertificateAuthority('Ours'), new CertificateAuthority('Theirs')] as const
      for (const authority of authorities) onTestFinished(() => authority[Symbol.dispose]())
      const [trusted, other] = authorities
      const { cert, key } = trusted.issue('broker')
      const address = [...(await startBroker({ 'tls-cert': cert, 'tls-key': key })), '-V', version]
      const message = [...address, '-t', 'secrets', '-q', '1', '-m', 'hush']
      const subscriber = await MqttSubscriber.start(programs, [
        ...address,
        '--cafile',
        trusted.ca,
        '-t',
        '#',
        '-q',
        '1',
      ])
      await expect(publishWith(programs, [...message, '--cafile', other.ca])).rejects.toThrow(/certificate|TLS error/i)
      await publishWith(programs, [...message, '--cafile', trusted.ca])
      expect(await messagesOf(subscriber, 1)).toEqual(['0 1 secrets hush'])
    })
  })
})
