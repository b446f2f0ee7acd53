/**
 * The titles of sections, each with names of exports or patterns for them. An export stands in the first section that
 * matches it, in the order of that list.
 */
type Sections = Readonly<Record<string, readonly string[]>>

/** The pages of the client reference, with the sections of each entry point. */
export const CLIENT_PAGES: Readonly<Record<string, Readonly<Record<string, Sections>>>> = {
  'client.md': {
    'packages/client/src/node/index.ts': {
      'The client': [
        'connect',
        'sharedClient',
        '(Connect|Tls|Will)Options',
        'Compression',
        'GomqClient',
        'ClientEvents',
        'CloseOptions',
      ],
      Queues: [
        ...['Queue', 'QueueOptions', 'QueueJobOptions', 'QueueWorkerOptions', 'BatchOptions', 'QueueWorker.*'],
        ...['Queue(Event.*|ScheduleOptions|Set)', 'RetryDelays', 'Rate', 'Keep.*', 'Tenant.*'],
        ...['jobKind', 'JobKinds?', 'Kind.*'],
      ],
      Jobs: [
        'QueueJob',
        ...['Prepare.*', 'CalledJob', 'CallOptions', 'WaitOptions', '[tT]est(ed)?Steps.*'],
        'Suspend.*',
        'ChildJob',
        'Job',
        'FoundJob',
        'Job(?!Options).*',
        'ServeOutputOptions',
        'NodeResponse',
      ],
      Topics: [
        ...['PublishOptions', 'PublishAck', 'OutgoingMessage', 'Publish(All.*|Source)', 'SubscribeOptions'],
        ...['SubscribeFrom', 'Subscription', 'Message', 'Headers', 'Offset', 'RequestOptions', 'ReplyOptions'],
      ],
      'Workers and groups': [
        ...['WorkerOptions', 'GroupOptions', 'Worker', 'WorkerEvents', 'WorkHandler', 'HandlerFile', 'GroupMessage'],
        ...['(Ack|Nack|Postpone)Options', 'GroupSubscription', 'Group', 'Group.*', 'JobOptions'],
        ...['MessageInWork', 'WaitingMessage'],
      ],
      Transactions: ['Transaction.*'],
      'Values and times': ['Arrived', 'Checkpoint', 'Time', 'Duration', 'Temporal.*', 'WithDurations'],
      'Delays and schedules': ['Delayed.*', 'ScheduleOptions', 'Schedules', 'Schedule.*'],
      'Typed topics and schemas': ['TypedTopic', 'Typed.*', 'OnInvalid', 'Invalid.*', 'StandardSchema', 'Schema.*'],
      Hooks: ['ClientHook', 'PublishCall', 'PublishOutcome', 'RequestCall', 'Delivery', 'ServerAddress'],
      Errors: ['GomqError', 'ErrorCode', 'ErrorSubcode', 'ERROR_TABLE', 'ErrorEntry'],
    },
    'packages/client/src/node/otel.ts': {
      'Tracing: `gomq/otel`': ['openTelemetry', 'OpenTelemetryOptions', 'contextOf'],
    },
  },
  'admin-client.md': {
    'packages/client/src/node/admin/index.ts': {
      Calls: ['admin', 'AdminOptions', 'Admin', '.*Admin', 'effectText'],
      'Options and answers': ['.*Options', '[A-Z].*'],
    },
  },
}

/** Sorts exports into sections. @throws Error  if no section matches an export */
export function sectionsOf<T extends { readonly name: string }>(
  titles: Sections,
  exports: readonly T[],
): { title: string; exports: T[] }[] {
  const left = new Set(exports.toSorted((a, b) => a.name.localeCompare(b.name, 'en')))
  const take = (pattern: string) =>
    [...left].filter((each) => RegExp(`^${pattern}$`).test(each.name) && left.delete(each))
  const sections = Object.entries(titles).map(([title, patterns]) => ({ title, exports: patterns.flatMap(take) }))
  if (left.size > 0)
    throw new Error(
      `give ${[...left].map(({ name }) => name).join(', ')} a section in tools/docs/src/client-sections.ts`,
    )
  return sections
}
