import { MemoryStore } from '../../src/archive/memory-store.js'
import { objectStoreSuite } from '../support/object-store-suite.js'

objectStoreSuite('MemoryStore', () => new MemoryStore())
