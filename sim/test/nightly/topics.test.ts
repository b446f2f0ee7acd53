import { newSeeds, testSeeds } from '../support/test-seeds.js'

testSeeds({ brokers: 1, hasQueue: false }, newSeeds(18))
testSeeds({ brokers: 3, hasQueue: false }, newSeeds(6))
