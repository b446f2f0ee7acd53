import { fixedSeeds, testSeeds } from '../../support/test-seeds.js'

testSeeds({ brokers: 1, hasQueue: false }, fixedSeeds(20))
