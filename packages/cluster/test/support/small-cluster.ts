import type { Offset } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { changedTransport, type MessageChange, sameMessage } from '../../src/testing/changed-ports.js'
import { MemoryNetwork } from '../../src/testing/memory-network.js'
import { SimCoordinator } from '../../src/testing/sim-coordinator.js'
import { VirtualClock } from '../../src/testing/virtual-clock.js'
import { type Disk, Node, type NodeOptions } from './node.js'
import { ProcessClock } from './process-clock.js'

/** A cluster in virtual time. */
export function world(bootstrapId?: string) {
  const clock = new VirtualClock()
  const random = new SeededRandom(1)
  const coordinator = new SimCoordinator(clock, random)
  const network = new MemoryNetwork(clock, random)
  const failures: string[] = []
  const onFailure = (error: Error) => void failures.push(error.message)
  const start = (
    id: string,
    disk?: Disk,
    recovery?: NodeOptions['recovery'],
    featureLevelHeld?: number,
    /** Changes the messages that the broker receives. */
    received: MessageChange = sameMessage,
    address: string = id,
    featureLevelMax?: number,
  ) => {
    const own = new ProcessClock(clock)
    const client = coordinator.client(own)
    const transport = network.transport(address, own)
    const made = disk ?? { log: { storeId: `store-${id}` }, record: undefined, snapshot: undefined }
    const ports = {
      clock: own,
      random,
      coordinator: client,
      transport: received === sameMessage ? transport : changedTransport(transport, received),
    }
    const node = new Node({
      id,
      address,
      replicas: 3,
      ...ports,
      disk: made,
      onFailure,
      recovery,
      featureLevelHeld,
      featureLevelMax,
      bootstrapId,
    })
    node.replication.start()
    let isOver = false
    const crash = () => {
      isOver = true
      const left = node.crash(random)
      transport.crash()
      client.crash()
      return left
    }
    return { node, client, transport, crash, hasCrashed: () => isOver }
  }
  return { clock, coordinator, network, failures, random, start }
}

/** A cluster of three brokers with 20 committed messages. */
export async function cluster(bootstrapId?: string) {
  const made = world(bootstrapId)
  const brokers = ['a', 'b', 'c'].map((id) => made.start(id))
  await made.clock.run(4000)
  const leader = brokers.find(({ node }) => node.isServing)!
  const others = brokers.filter((broker) => broker !== leader)
  let end = 0 as Offset
  for (let message = 1; message <= 20; message++) end = leader.node.append(message, 2)
  await made.clock.run(1000)
  const inSync = () =>
    made.coordinator.store
      .view()
      .inSync!.members.map(({ id }) => id)
      .sort()
  const leading = () => brokers.find((broker) => broker.node.isServing && !broker.hasCrashed())
  return { ...made, brokers, leader, others, end, inSync, leading }
}
