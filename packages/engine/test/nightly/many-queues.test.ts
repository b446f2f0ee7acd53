import { testSeeds } from '../queue-model/seeds.js'

testSeeds(100, 120)
