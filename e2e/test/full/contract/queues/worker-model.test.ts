import { testSeeds } from '../../../support/worker-model/seeds.js'

testSeeds(8, 8)
