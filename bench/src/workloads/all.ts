import { connections } from './connections.js'
import { group, worker } from './group.js'
import { http } from './http.js'
import { idle } from './idle.js'
import { add, events, everyday, few, mix, nacks, results } from './jobs.js'
import { awaited, latency, mixed } from './latency.js'
import { service } from './service.js'
import {
  catchUp,
  dedupe,
  endToEnd,
  fanOut,
  large,
  loop,
  millionTopics,
  mqtt,
  objects,
  producers,
  promises,
  publish,
  qos0,
  secured,
  tasks,
  topics,
} from './throughput.js'
import type { Workload } from './workload.js'

/** Every workload that compares systems, in the order in which they run. */
export const WORKLOADS: readonly Workload[] = [
  add,
  mix,
  events,
  nacks,
  results,
  everyday,
  few,
  service,
  publish,
  endToEnd,
  group,
  worker,
  catchUp,
  loop,
  qos0,
  fanOut,
  latency,
  awaited,
  tasks,
  promises,
  objects,
  dedupe,
  topics,
  millionTopics,
  producers,
  large,
  mixed,
  secured,
  mqtt,
  http,
  idle,
  connections,
]

/** Workloads for which `--compression` can be used. */
export const COMPRESSIBLE: readonly string[] = ['publish', 'end-to-end', 'catch-up']
