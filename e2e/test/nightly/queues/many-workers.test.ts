import { testSeeds } from '../../support/worker-model/seeds.js'

testSeeds(100, 200)
