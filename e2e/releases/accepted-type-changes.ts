/** Declarations of a release that are not compared with today's, because they cannot be restored. */
export interface AcceptedTypeChange {
  /** As in `accepted-differences.ts`. */
  readonly ground: 'inner' | 'kept'
  readonly reason: string
  /** What tells users, as it stands on a page of docs/releases/. */
  readonly line: string
  /** The releases whose types differ. Later ones are compared. */
  readonly releases: readonly string[]
  /** Names as the comparison reports them. `Type.*` stands for all members of a type. */
  readonly declarations: readonly string[]
  /** Members of the client for which a program that wraps or reads them no longer compiles. */
  readonly wrappers?: readonly string[]
}

export const ACCEPTED_TYPE_CHANGES: readonly AcceptedTypeChange[] = [
  {
    ground: 'inner',
    reason: 'They take the inner parts of client, engine or log, which no release exported.',
    line: 'Constructors that take unexported parts',
    releases: ['0.1.0', '0.2.0', '0.3.0'],
    declarations: [
      ...['new GomqClient', 'new Message', 'new Subscription', 'new TypedSubscription', 'new TypedTopic'],
      ...['new GroupMessage', 'new GroupSubscription', 'new Transaction'],
      'new Log',
    ],
  },
  {
    ground: 'inner',
    reason: 'They follow the records of the log, and only the engine and the log may change them.',
    line: 'The unexported parts behind `CommittedState`, `Log` and `Broker`',
    releases: ['0.1.0', '0.2.0'],
    declarations: [
      ...['Producers.*', 'ProducerOwners.*', 'DurableSubscriptions.*', 'Sessions.*', 'Policies.*', 'Groups.*'],
      ...['PacketIds.*', 'Users.apply', 'Users.entries', 'Users.restore'],
      ...['LogState.*', 'LogWriter.*', 'SegmentIndex.offsetsBetween', 'LocalClientHost.*'],
    ],
  },
  {
    ground: 'inner',
    reason: 'They follow the packets of consumer groups, and only the client drives them.',
    line: 'the unexported `Membership`',
    releases: ['0.2.0', '0.3.0'],
    declarations: ['Membership.*', 'Handout.life', 'TransactedMessage.receiver', 'TransactedMessage.keptMs'],
  },
  {
    ground: 'inner',
    reason: 'Only the client read it, to give each message its tenant.',
    line: 'Each message of `ClientSession` has its `tenant`',
    releases: ['0.5.0'],
    declarations: ['Handout.tenants'],
  },
  {
    ground: 'kept',
    reason: 'Programs of 0.3.0 call them, and without the marks of copies a stale log could lead.',
    line: 'A `Coordinator` or `Replication` of your own',
    releases: ['0.1.0', '0.2.0'],
    declarations: [
      ...['Coordinator.resize', 'Coordinator.markCopy', 'ClusterView.copies'],
      ...['Replication.resize', 'Replication.readableLevel', 'ReplicationParts.ownOutage'],
      ...['ReplicationParts.skipOffsets', 'ClusterReplicationOptions.recovery.skipOffsets'],
    ],
  },
  {
    ground: 'kept',
    reason: 'A file system of 0.1.0 or 0.3.0 need not have them.',
    line: '`FileSystem.removeDirectory` and `FileHandle.sizeAt` are optional',
    releases: ['0.2.0'],
    declarations: ['FileSystem.removeDirectory', 'FileHandle.sizeAt'],
  },
  {
    ground: 'kept',
    reason: 'Releases 0.2.0 and 0.3.0 have the map.',
    line: '`SimDisk.locks` is a `Map`',
    releases: ['0.1.0'],
    declarations: ['SimDisk.locks'],
  },
  {
    ground: 'kept',
    reason: 'Programs of 0.4.0 pass on the headers of a message, which may be null.',
    line: '`PublishOptions.headers` may be `null`',
    releases: ['0.1.0', '0.2.0', '0.3.0'],
    declarations: ['PublishOptions.headers'],
    wrappers: ['PublishOptions.headers'],
  },
  {
    ground: 'kept',
    reason: 'Programs of 0.3.0 use the type parameters, arguments and results that it added.',
    line: 'Typed mocks need the new signatures of `request`, `extend`, `subscribe`',
    releases: ['0.2.0'],
    declarations: [],
    wrappers: [
      'GomqClient.request',
      'GroupMessage.extend',
      'TypedTopic.subscribe',
      'NackOptions.reason',
      'Worker.close',
      'GomqClient.worker',
      'GroupMessage.fail',
    ],
  },
  {
    ground: 'kept',
    reason: 'Programs of 0.4.0 pass the wider arguments.',
    line: 'A typed wrapper of `TypedTopic.worker` gets a wider type',
    releases: ['0.3.0'],
    declarations: [],
    wrappers: ['TypedTopic.worker'],
  },
  {
    ground: 'kept',
    reason: 'Programs of 0.11.0 pass `children` without `after` through such wrappers.',
    line: 'A typed wrapper of `job.suspend` that reads `options.after`',
    releases: ['0.10.0'],
    declarations: [],
    wrappers: ['QueueJob.suspend'],
  },
  {
    ground: 'kept',
    reason: 'Later programs join groups with `subscribe`, and name the type of an answer.',
    line: 'Typed mocks need both signatures',
    releases: ['0.1.0'],
    declarations: [],
    wrappers: ['GomqClient.subscribe', 'TypedTopic.subscribe', 'GomqClient.request'],
  },
]
