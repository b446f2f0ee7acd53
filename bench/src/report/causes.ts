type CauseName =
  | 'summary'
  | 'cluster'
  | 'network'
  | 'recovery'
  | 'flows'
  | 'python'
  | 'backlog'
  | 'output'
  | 'largeBacklog'
  | 'features'

/** What limits the speed, from profiles. The page shows each text beside its figures. Paths are the repository's. */
export const CAUSES: Readonly<Record<CauseName, string>> = {
  summary: [
    '**Many producers.** The broker limits the rate, and no function stands out. Each job is a row that is added, changed, indexed and removed, which keeps lists and counts exact. In the mixed workload, fair shares and priorities make the broker choose, hold and settle each job on its own. Calls share a transaction only within a queue.',
    "**One producer.** The broker's CPU time limits the rate, unless the disk is slow. A job takes one sync, or two if its result is awaited. A new broker also compiles its code, and that competes with the client for the second core. Neither V8's flags nor syncing on the event loop helps.",
    '**Messages in batches.** The clients limit the rate. A `dedupeId` is hashed, and kept in two indexes. A delayed message is stored, read and stored again. A batch belongs to one topic, so many topics make small batches; mixed batches could not be forwarded unchanged (`docs/decisions/0009-batches-stay-closed.md`).',
    "**Single messages.** An awaited publish needs a sync and two wake-ups, and the kernel's thread switches cost the most. The broker also checks before the write and after the sync that the log's file is still in place. The 99th percentile shows slow syncs and waits for a core.",
    '**Large messages.** Producer and consumer each allocate a message once, and the broker twice. Over TLS, and in Bun and Deno, the consumer does so twice too.',
    "**MQTT.** A subscriber with Nagle's algorithm holds back its last acknowledgements for 40 ms, and meanwhile gets only [its credit](../reference/mqtt-clients.md#how-many-messages-a-client-holds).",
  ].join('\n\n'),
  cluster:
    'A cluster adds two syncs and two wake-ups to each commit. A client that a follower forwards pays for one more process in each direction.',
  network:
    "An `add`, a start on an idle worker and a result each take one round trip and one sync. The rest is CPU time, and the write's hop to the thread pool, which keeps a disk that hangs from blocking the event loop.",
  recovery: 'A single broker must start Node.js again, so on a busy machine it can be slower than Redis.',
  flows:
    "A step of a flow takes one sync, and the broker's CPU time limits it. The broker also reads the parent's message, and stores it again. Jobs that were added one at a time have a batch and a packet each.",
  python:
    'Quick jobs are prefetched. Switches between threads and processes then limit the rate: each job crosses a pipe to its child and back, and the slots stand idle during each `take`.',
  backlog:
    "CPU time limits all rows. Each message is a batch with its own checksums, and the broker also reads the other topics' bytes in between. A job has its own packet, while a replay sends a whole read at once. A replay keeps both cores busy, so an `add` waits for them.",
  output:
    'The broker commits as soon as the last commit has ended, so the fixed cost of a commit is the largest part. Each write also checks who holds the job. Redis only appends to a stream.',
  largeBacklog:
    'A start replays the log after the last snapshot, and its largest cost is random access in the index of ids. More snapshots would slow the running broker. A new leader then visits each job once. Full garbage collections cause the pauses.',
  features:
    'The broker splits long work into short turns, but some steps cannot be split: a transaction, whose permissions, capacity and duplicates are decided in the step that appends it; the delivery of a message to all its subscribers; and a full garbage collection. `--workloads snapshot-pauses,pauses,sessions --entries 1000000` measures such pauses for large tables and crowds of clients.',
}
