import { fixedSeeds, testSeeds } from '../../support/test-seeds.js'

// In seed 135 a dead worker holds a cancelled job, which counts for `keep` only after the grace period.
testSeeds({ brokers: 1, hasQueue: true }, fixedSeeds(40))
