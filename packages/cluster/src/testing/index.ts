export { changedCoordinator, changedTransport, changedViews, sameMessage } from './changed-ports.js'
export { MemoryNetwork, MemoryTransport } from './memory-network.js'
export { SimCoordinator, SimCoordinatorClient } from './sim-coordinator.js'
export { VirtualClock } from './virtual-clock.js'
