import { once } from 'node:events'
import { connect } from 'gomq'
import mqtt from 'mqtt'

/** Five mistakes to find in the console. They last until the signal is aborted. */
export async function runFaultyDevices(url: string, mqttUrl: string, signal: AbortSignal): Promise<void> {
  // The logger never reads its subscription, so it acknowledges nothing.
  const logger = await connect(url, { clientId: 'fridge-logger' })
  await logger.subscribe('fridges/#', { name: 'temperatures' })

  // Topics are case-sensitive, so the display gets nothing.
  const display = await mqtt.connectAsync(mqttUrl, { clientId: 'fridge-display' })
  await display.subscribeAsync('Fridges/+/celsius')

  // The dashboard hangs at its first message. It has a clean session, which is MQTT's default.
  const dashboard = await mqtt.connectAsync(mqttUrl, { clientId: 'fridge-dashboard', keepalive: 0 })
  dashboard.on('error', () => {}).subscribe('fridges/+/celsius', { qos: 1 })
  dashboard.handleMessage = () => {}

  // One sensor misspells its topic. It sends with QoS 0, so nothing is stored.
  const sensor = await mqtt.connectAsync(mqttUrl, { clientId: 'sensor-meat' })
  const readings = setInterval(() => sensor.publish('fridges/meat/celcius', '2.5'), 1000)

  // Two scales have the same id, so each one's connection ends the other's.
  const scales = [1, 2].map(() =>
    mqtt.connect(mqttUrl, { clientId: 'scale', reconnectPeriod: 3000 }).on('error', () => {}),
  )

  if (!signal.aborted) await once(signal, 'abort')
  clearInterval(readings)
  await Promise.all([logger.close(), ...[display, dashboard, sensor, ...scales].map((device) => device.endAsync(true))])
}
