import { newSeeds, testSeeds } from '../support/test-seeds.js'

testSeeds({ brokers: 1, hasQueue: true }, newSeeds(40))
testSeeds({ brokers: 3, hasQueue: true }, newSeeds(20))
