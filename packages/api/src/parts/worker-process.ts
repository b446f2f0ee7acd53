import type { WorkerProcess } from '@gomq/protocol'
import { count, optional, type Shapes, string } from '../shape.js'

/** The shapes of {@link WorkerProcess}. */
export const PROCESS_SHAPES: Shapes<WorkerProcess> = {
  host: optional(string("The worker's machine or container, or else its address.")),
  pid: optional(count("The id of the worker's process.")),
}
