import { fixedSeeds, testSeeds } from '../../support/test-seeds.js'

testSeeds({ brokers: 3, hasQueue: false }, fixedSeeds(5))
