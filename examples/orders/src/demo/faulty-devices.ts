import { once } from 'node:events'
import { connect } from 'gomq'
import mqtt from 'mqtt'

/** Three mistakes to find in the console. They last until the signal is aborted. */
export async function runFaultyDevices(url: string, mqttUrl: string, signal: AbortSignal): Promise<void> {
  // The logger never reads its subscription, so it acknowledges nothing.
  const logger = await connect(url, { clientId: 'fridge-logger' })
  await logger.subscribe('fridges/#', { name: 'temperatures' })

  // Topics are case-sensitive, so the display gets nothing.
  const display = await mqtt.connectAsync(mqttUrl, { clientId: 'fridge-display' })
  await display.subscribeAsync('Fridges/+/celsius')

  // Two scales have the same id, so each one's connection ends the other's.
  const scales = [1, 2].map(() =>
    mqtt.connect(mqttUrl, { clientId: 'scale', reconnectPeriod: 3000 }).on('error', () => {}),
  )

  if (!signal.aborted) await once(signal, 'abort')
  await Promise.all([logger.close(), ...[display, ...scales].map((device) => device.endAsync(true))])
}
