import { FEATURE_LEVEL_MAX } from '@gomq/protocol'

/**
 * The highest feature level that the simulated brokers of a cluster can read. No release has the levels above
 * {@link FEATURE_LEVEL_MAX}: they stand for later ones, so that the simulator can test how a level rises.
 */
export const LATER_LEVEL_MAX: number = FEATURE_LEVEL_MAX + 10
