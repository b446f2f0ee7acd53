import { testSeeds } from '../queue-model/seeds.js'

testSeeds(5, 12)
