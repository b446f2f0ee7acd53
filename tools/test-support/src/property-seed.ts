import { configureGlobal } from 'fast-check'
import { seedsOf } from './seeds.js'

// Vitest runs this file before each test file, so that a property test tries the same values in each run. A campaign
// tries new ones. A failure prints its seed, which `GOMQ_SEED` takes.
const { GOMQ_LONG, GOMQ_SEED } = process.env
if (GOMQ_LONG === undefined || GOMQ_SEED !== undefined) configureGlobal({ seed: seedsOf(1)[0] })
