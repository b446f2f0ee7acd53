import { testSeeds } from '../../queue-model/seeds.js'

testSeeds(4, 13)
