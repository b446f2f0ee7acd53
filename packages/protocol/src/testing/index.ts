export { connectPacket, nativeConnectPacket } from './connect-packet.js'
export { hostileText } from './hostile-text.js'
export { SeededRandom } from './seeded-random.js'
