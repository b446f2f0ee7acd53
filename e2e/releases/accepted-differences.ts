import { ACCEPTED_TYPE_CHANGES } from './accepted-type-changes.js'

/**
 * Why a difference may stay. There are no other grounds.
 * - `wrong`: the old result contradicted the old manual.
 * - `unsafe`: the old result exposed data, or endangered it or the broker.
 * - `kept`: a later release has changed it, its programs rely on that, and no behaviour serves both.
 * - `restored`: a release has broken programs of the one before, and this behaviour serves both.
 * - `words`: only a text for people differs.
 * - `inner`: only a part differs that no release exported.
 * - `added`: a result only has more fields, which every release may add, and an old test compares all of it.
 */
type Ground = 'wrong' | 'unsafe' | 'kept' | 'restored' | 'words' | 'inner' | 'added'

/** Something that this version does otherwise than a release, on purpose. */
export interface AcceptedDifference {
  readonly ground: Ground
  readonly reason: string
  /** What tells users, as it stands on a page of docs/releases/. */
  readonly line: string
  /** Releases that did otherwise. */
  readonly releases: readonly string[]
  /** Names of the calls and of the old tests that show it. */
  readonly shownBy: readonly string[]
}

const OTHER_WORDS = 'Error and log texts are reworded'

/**
 * Every difference that the comparison with released programs and their old tests accept. Any other one fails. All
 * exceptions of docs/releases/ are here, also those that no call shows.
 */
export const ACCEPTED_DIFFERENCES: readonly AcceptedDifference[] = [
  {
    ground: 'wrong',
    reason: 'The manual promised MQTT-4.4.0-1: nothing is resent on a sound connection.',
    line: 'Subscribing again with another QoS or identifier no longer repeats messages.',
    releases: ['0.9.0'],
    shownBy: [],
  },
  {
    ground: 'wrong',
    reason: 'The manual promised MQTT-3.3.1-9 and MQTT-3.8.4-8.',
    line: 'Each new filter gets its retained messages with its own QoS',
    releases: ['0.9.0'],
    shownBy: [],
  },
  {
    ground: 'wrong',
    reason: 'The manual promised MQTT-4.4.0-1 and MQTT-3.3.4-4.',
    line: 'A resent message keeps its retain flag',
    releases: ['0.9.0'],
    shownBy: [],
  },
  {
    ground: 'unsafe',
    reason: 'The late will overwrote a newer retained value.',
    line: 'retained will is discarded if its topic has a newer retained value',
    releases: ['0.9.0'],
    shownBy: [],
  },
  {
    ground: 'unsafe',
    reason: 'A follower that had used up its reserve could not store the policy that would free it.',
    line: 'A follower leaves the in-sync set at half of its disk reserve, and no longer when a write fails.',
    releases: ['0.9.0'],
    shownBy: [],
  },
  {
    ground: 'unsafe',
    reason: 'A broker that stopped together with its workers lost their last results, so finished jobs ran again.',
    line: 'After SIGTERM or SIGINT, a single broker with running jobs',
    releases: ['0.9.0'],
    shownBy: [],
  },
  {
    ground: 'unsafe',
    reason: 'It let a broker stop that the cluster needed to work without etcd.',
    line: '`gomq-pre-stop` waits for etcd',
    releases: ['0.9.0'],
    shownBy: [],
  },
  {
    ground: 'unsafe',
    reason: "All brokers printed etcd's epoch, so the manual's steps could choose a log without acknowledged jobs.",
    line: 'The position that `--recover-at 0` prints',
    releases: ['0.9.0'],
    shownBy: [],
  },
  {
    ground: 'wrong',
    reason: 'The manual promised to refuse an unverified address, and to admit people without one by another claim.',
    line: 'An unverified address gets no role, even if only userinfo says so.',
    releases: ['0.8.0'],
    shownBy: [],
  },
  {
    ground: 'restored',
    reason: 'An SQS application of 0.7.0 no longer started beside a worker.',
    line: '`maxReceiveCount` and `maxAttempts` no longer overwrite each other',
    releases: ['0.8.0'],
    shownBy: ['a redrive policy and maxAttempts set each other', 'an SQS program leaves pins alone, and still starts'],
  },
  {
    ground: 'restored',
    reason: 'A worker of 0.6.0 no longer started.',
    line: 'A Unix time in seconds gets a warning',
    releases: ['0.7.0'],
    shownBy: ['a time in seconds is refused, and a filter that removes warns of undefined'],
  },
  {
    ground: 'restored',
    reason: 'Senders of 0.6.0 have schemas with a bigint, Buffer, URL or Set.',
    line: "A sender's schema accepts a payload that fits as given or as it will arrive",
    releases: ['0.7.0'],
    shownBy: ['a schema checks the value that will arrive'],
  },
  {
    ground: 'wrong',
    reason: 'It showed a normal delay for ever. The old test waits for that delay.',
    line: 'A job whose kind no worker has stays `queued`',
    releases: ['0.6.0'],
    shownBy: ['invoice', 'toString'].map(
      (kind) => `an old worker leaves a job of the kind ${kind} to a new one, with all attempts`,
    ),
  },
  {
    ground: 'added',
    reason: 'Scripts of 0.5.0 read these fields, and those of 0.6.0 find theirs in the same places.',
    line: "In a pipe, `search`, `groups dead` and `delayed list` print the id of a queue's job",
    releases: ['0.6.0'],
    shownBy: [
      'piped search letter',
      'piped search -t returned',
      'piped groups dead $queues/mail',
      'piped delayed list $queues/mail/$0',
    ],
  },
  {
    ground: 'added',
    reason: 'Programs of 0.5.0 read it.',
    line: "The JSON of a queue's job has `group` again",
    releases: ['0.6.0'],
    shownBy: ['a job prints and serialises with its id, queue and kind'],
  },
  {
    ground: 'kept',
    reason: 'Scripts of 0.4.0 and 0.6.0 read the last field to the end of the line.',
    line: 'Add `--job-ids` if a script reads job ids',
    releases: ['0.5.0'],
    shownBy: [
      'piped -t orders list',
      'piped list returned',
      'piped search parcel',
      'piped delayed list orders',
      'piped groups show billing',
      'piped groups dead billing',
    ],
  },
  {
    ground: 'added',
    reason: 'Each line begins with its name.',
    line: '`gomqctl groups show` prints more lines',
    releases: ['0.2.0', '0.3.0'],
    shownBy: ['piped groups show billing'],
  },
  {
    ground: 'words',
    reason: 'The cause depended on whether the job had been retried when it was dead.',
    line: 'A job that a purge cancels names the purge as its cause',
    releases: ['0.5.0'],
    shownBy: [],
  },
  {
    ground: 'kept',
    reason: 'Programs of 0.5.0 rely on its speed. The old test passes only if it asks after the worker has given back.',
    line: 'A worker of a group with tenants prefetches while no limit applies',
    releases: ['0.4.0'],
    shownBy: ['14. a worker holds no more than it works on, also after many quick jobs'],
  },
  {
    ground: 'kept',
    reason: 'The alerts of 0.6.0 rely on it.',
    line: "A queue's `lagSec` and `gomq_group_lag_seconds` now include jobs behind a key and overdue retries.",
    releases: ['0.5.0'],
    shownBy: [],
  },
  {
    ground: 'added',
    reason: 'They did not say what the job waits for.',
    line: '`gomqctl why` and `jobs show` print more lines',
    releases: ['0.5.0'],
    shownBy: ['done', 'dead', 'retrying', 'inWork', 'queued', 'delayed'].map(
      (name) => `piped jobs show --queue mail ${name}`,
    ),
  },
  {
    ground: 'added',
    reason: 'A page that lists the jobs of several queues needs them.',
    line: 'The details of a job also have `queue` and `maxAttempts`.',
    releases: ['0.5.0'],
    shownBy: ['jobs in every state are counted, listed and read'],
  },
  {
    ground: 'unsafe',
    reason: 'The single broker lacked acknowledged messages, and the cluster dropped those that it had acknowledged.',
    line: "A broker without `--etcd` refuses a cluster's data directory",
    releases: ['0.1.0', '0.2.0', '0.3.0', '0.4.0'],
    shownBy: [],
  },
  {
    ground: 'wrong',
    reason: 'An erasure reported success while a broker or the archive still had the bytes.',
    line: 'An erasure reports it while a broker or the archive is unavailable',
    releases: ['0.4.0'],
    shownBy: [],
  },
  {
    ground: 'unsafe',
    reason: "A user who may only read replaced the settings of another team's group.",
    line: "A subscribe-only consumer can no longer override a group's administrators",
    releases: ['0.2.0', '0.3.0', '0.4.0'],
    shownBy: [],
  },
  {
    ground: 'unsafe',
    reason: 'The error told a user which names of groups and jobs another team has.',
    line: 'Hidden groups and jobs give `NO_SUCH_GROUP` and `NO_SUCH_JOB` instead of',
    releases: ['0.2.0', '0.3.0', '0.4.0'],
    shownBy: [],
  },
  {
    ground: 'wrong',
    reason: 'A setting was dropped in silence, and a correct request was called a mistake.',
    line: 'Brokers before 0.4.0 refuse a consumer with `mqttErrors`',
    releases: ['0.4.0'],
    shownBy: [],
  },
  {
    ground: 'kept',
    reason: 'Programs of 0.4.0 mean the option by such a value.',
    line: '`batch`, `rate`, `tenants`, `mqttErrors`, `parseJson`, and `request` in',
    releases: ['0.2.0', '0.3.0'],
    shownBy: [],
  },
  {
    ground: 'wrong',
    reason: 'Below a path of a proxy, the console stayed blank.',
    line: 'The console uses relative URLs',
    releases: ['0.3.0'],
    shownBy: ['["GET","/"]'],
  },
  {
    ground: 'unsafe',
    reason: 'A command deleted a topic on a broker that it had not named.',
    line: 'Every `gomqctl` command now obeys `--connect` and `--http`',
    releases: ['0.1.0', '0.2.0', '0.3.0'],
    shownBy: [],
  },
  {
    ground: 'kept',
    reason: 'A sentence is one message, as it is for other command lines.',
    line: '`gomqctl pub a b` publishes one message, `a b`.',
    releases: ['0.1.0'],
    shownBy: [
      'gomqctl -t several sub --from earliest --exit-at-end',
      'a durable subscription --count acknowledges as many as it prints',
      'with --no-clean-session a subscription without a name goes on where it was left; list leaves it alone',
      'a backup is made beside the broker that writes, restored, and a broker starts on it with every message',
      'a dump shows messages, batches and control records, in part or whole',
      'the first four lines a publish with QoS 1 and retain is stored, listed and replayed, also after kill -9 and a restart',
      'two terminals sub ends after --count with messages that come live',
      'on a terminal list is a table that fits',
      'on a terminal sub says what it listens to and shows messages without touching the terminal',
      'on a terminal a format that is asked for is given',
      'docs/reference/gomqctl.md: every example prints what the page shows',
      "examples run as they stand in 'README.md'",
    ],
  },
  {
    ground: 'words',
    reason: 'They say better what happened and what to do. Scripts have exit codes and error codes.',
    line: OTHER_WORDS,
    releases: ['0.1.0'],
    shownBy: [
      'exit codes 64: gomqctl -t A sub --name bills',
      'exit codes 65: what answers is no broker',
      'exit codes 69: no broker listens, and every command but version says what to do',
      'exit codes 75: gomqctl -t nobody sub -n 1 -W 200ms',
      'a context is added, used, shown without its password, and removed; a damaged file ends with 78',
      'policy sets, shows and removes how long messages are kept',
      'a directory that is none, and a file that the system refuses, end with words and no stack',
      'on a terminal who publishes with QoS 0 is told that nothing is stored; who stores or retains is not',
      'bench e2e a message that comes twice ends with 65',
      'Ctrl-C ends a bench whose broker hangs, and calls nothing missing that was not waited for',
      '64: gomqctl bench pub -n 5 --duration 1s',
      '64: gomqctl bench pub -r 1',
      '64: gomqctl bench e2e --size 10',
    ],
  },
  {
    ground: 'words',
    reason: 'On a terminal, the row of a setting is named like its option.',
    line: OTHER_WORDS,
    releases: ['0.7.0'],
    shownBy: ['queues set accepts the values that queues show prints'],
  },
  {
    ground: 'words',
    reason: 'As before.',
    line: OTHER_WORDS,
    releases: ['0.2.0'],
    shownBy: [
      'a directory that is none, and a file that the system refuses, end with words and no stack',
      'an operator adds users, gives them rights, and takes them away',
      'users and roles in a file are there from the start, follow the file on SIGHUP, and leave others alone',
    ],
  },
  {
    ground: 'kept',
    reason: 'Consumers of text never want the carriage returns of the editor that saved it.',
    line: 'Input lines lose carriage returns and byte order marks',
    releases: ['0.1.0'],
    shownBy: ['gomqctl -t lines sub --from earliest --exit-at-end -F raw'],
  },
  {
    ground: 'kept',
    reason: 'MQTT clients connect to a broker as it is installed, and a program learns the port from this line.',
    line: 'The `gomq ready` line ends with that address',
    releases: ['0.1.0'],
    shownBy: ['gomq with defaults'],
  },
  {
    ground: 'kept',
    reason: 'MQTT clients connect to a broker as it is installed.',
    line: 'MQTT listens on `127.0.0.1:1883`, unless you pass `--mqtt off`',
    releases: ['0.1.0'],
    shownBy: [],
  },
  {
    ground: 'wrong',
    reason: 'Files and variables pass the sign on as it is, and people mean their home directory.',
    line: 'That now means the home directory',
    releases: ['0.1.0'],
    shownBy: [],
  },
  {
    ground: 'wrong',
    reason: 'Release 0.1.0 stored something else than what was published, in part the memory of the process.',
    line: 'The client refuses payloads that would arrive damaged',
    releases: ['0.1.0'],
    shownBy: [
      ...['value: Float32Array', 'value: half a surrogate pair', 'value: invalid date', 'value: RegExp'],
      ...['value: promise', 'value: without fields', 'value: URLSearchParams', 'publish: key: half a surrogate pair'],
    ],
  },
  {
    ground: 'wrong',
    reason: 'They come back as they were published.',
    line: 'Dates, `-0` and integers beyond 2^53 keep their value',
    releases: ['0.1.0'],
    shownBy: ['value: date', 'value: nested', 'value: large bigint', 'value: -0'],
  },
  {
    ground: 'kept',
    reason: 'As JSON.stringify does, and as the types of most programs say.',
    line: 'Undefined fields are omitted instead of becoming `null`',
    releases: ['0.1.0'],
    shownBy: ['value: undefined field', 'value: function field', 'value: Error'],
  },
  {
    ground: 'kept',
    reason: 'Status 405 with the header `Allow` is what HTTP asks for, and release 0.2.0 has it.',
    line: 'A wrong HTTP method gets 405',
    releases: ['0.1.0'],
    shownBy: ['["GET","/pub"]'],
  },
  {
    ground: 'kept',
    reason: 'Consumer groups came with release 0.2.0.',
    line: '`subscribe` with the option `group` joins a consumer group',
    releases: ['0.1.0'],
    shownBy: [],
  },
  {
    ground: 'kept',
    reason: 'A double holds it exactly, so that no digit is lost, and programs expect a number.',
    line: 'Large integers in HTTP bodies become numbers if a double holds them exactly',
    releases: ['0.2.0'],
    shownBy: ['["GET","/messages?topic=c"]'],
  },
  {
    ground: 'kept',
    reason: 'The first release took them, and scripts have them.',
    line: 'Unknown options are ignored, and `gomqctl` accepts times without a unit',
    releases: ['0.2.0'],
    shownBy: ['gomqctl -t nothing sub -W 1 -n 1'],
  },
  {
    ground: 'kept',
    reason: 'The first release took such objects, and JSON.stringify does the same.',
    line: 'Functions, symbols and `undefined` in payloads are omitted, not refused',
    releases: ['0.2.0'],
    shownBy: [
      'a value that is acknowledged comes back as it was, natively and over HTTP; any other was refused with its path',
    ],
  },
  {
    ground: 'unsafe',
    reason: 'A job should not run twice while its worker lives.',
    line: 'A worker that reconnects in time keeps its message',
    releases: ['0.2.0'],
    shownBy: [
      'a worker keeps a message for as long as its handler runs, and tells the handler when the message is lost',
    ],
  },
  {
    ground: 'kept',
    reason: 'A new version of a program can be deployed while the old one runs.',
    line: 'Different settings now change the group',
    releases: ['0.2.0'],
    shownBy: [
      'two consumers agree about a group when they say the same in other words, and else the second is told what differs',
      'what a consumer says once counts, and the group says what it refuses',
    ],
  },
  {
    ground: 'kept',
    reason: 'Programs log the event, and the reason was missing.',
    line: '`failed` and `dead` report the reason given to `nack()` or `fail()`',
    releases: ['0.2.0'],
    shownBy: ['a worker tells what failed, what is dead, and that there is nothing to do'],
  },
  {
    ground: 'kept',
    reason: 'People look for the console at the address of the broker.',
    line: '`GET /` serves the console',
    releases: ['0.1.0', '0.2.0'],
    shownBy: ['["GET","/"]'],
  },
  {
    ground: 'kept',
    reason: 'The client cannot know that a program means something else by the name of an option.',
    line: '`delayMs`, `deliverAt`, `dedupeId`, `dedupeMs`, `replace`, `maxWaitMs`',
    releases: ['0.1.0'],
    shownBy: ['publishAll: rows with names of new options'],
  },
  {
    ground: 'unsafe',
    reason: 'With 0.2.0 a handler that hangs kept its job for ever. With 0.3.0 jobs of more than a second ran twice.',
    line: 'An aborted worker waits up to `ackTimeoutMs` for its handlers',
    releases: ['0.2.0', '0.3.0'],
    shownBy: ["close() ends soon after the worker's signal is aborted, also if a handler ignores its own signal"],
  },
  {
    ground: 'kept',
    reason: 'Programs of 0.3.0 read the message and the stack of an error.',
    line: 'Thrown strings and objects are wrapped in an `Error`',
    releases: ['0.2.0'],
    shownBy: [],
  },
  {
    ground: 'wrong',
    reason: 'The error said that another consumer may have a message that was done, and failed handlers of 0.2.0.',
    line: 'Extending a settled message does nothing',
    releases: ['0.3.0'],
    shownBy: ['extend() resolves while the consumer has the message, never shortens its time, and rejects afterwards'],
  },
  ...withoutCalls(
    ['0.1.0', '0.2.0'],
    [
      ['unsafe', "Messages are nobody else's business.", 'New data files are private, unless you pass `--group-read`'],
      [
        'unsafe',
        'It would continue the log of the broker that was backed up.',
        'A broker refuses to start on a backup.',
      ],
      [
        'wrong',
        'Clients should not be sent to a member that is behind.',
        '`/readyz` fails on a follower that is behind',
      ],
      ['wrong', 'Probes and scripts should learn that no message can be stored.', 'everywhere while publishes wait'],
      [
        'unsafe',
        'A client chooses its id, and could choose its rights.',
        "A leading `%c` no longer grants other users' topics",
      ],
      [
        'unsafe',
        'A reply must not write where its asker may not.',
        'Outside `reply/<name>`, the sender needs a permission for them',
      ],
    ],
  ),
  ...withoutCalls(
    ['0.2.0', '0.3.0'],
    [
      [
        'unsafe',
        'A job that must run at most once ran twice.',
        'With `maxAttempts: 1`, an interrupted message becomes a dead letter',
      ],
    ],
  ),
  ...withoutCalls(
    ['0.3.0'],
    [
      [
        'unsafe',
        'A client without a user made a responder write where that client may not.',
        'Anonymous clients need a permission for their `reply-to` topic',
      ],
      [
        'unsafe',
        'A user read topics that were denied to it.',
        "Redirecting dead letters requires permission to read the group's topics",
      ],
      [
        'wrong',
        "An import with ids exhausted the client's memory.",
        "Messages with a `dedupeId` use the client's buffer",
      ],
      [
        'wrong',
        'A device lost its topics when a user could read them.',
        "Another user's permission to read `hr/#` no longer keeps the client `hr`",
      ],
      [
        'wrong',
        'Dead letters lost their reason.',
        'Dead letters include the errors of subscribe-only consumers, unless you',
      ],
      ['wrong', 'A repeated request ran a schedule twice.', 'A repeated request takes effect once'],
      ['wrong', 'Schedules ran at the time of another country.', 'New schedules refuse abbreviations such as `BST`'],
    ],
  ),
  ...withoutCalls(
    ['0.3.0'],
    [
      [
        'unsafe',
        'Any publisher could call a handler that was meant for TCP.',
        'Handlers of other transports are skipped',
      ],
      [
        'wrong',
        'Handlers used up their attempts before the database was open.',
        '`GomqServer` waits for it, and obeys `startWorkers: false`',
      ],
      ['wrong', 'The values before the last one were dropped.', '`GomqClientProxy.send` emits every streamed value'],
      ['wrong', 'A method ran at the times of another.', 'Each `@GomqSchedule` needs its own name'],
    ],
  ),
  ...withoutCalls(
    ['0.4.0'],
    [
      ['unsafe', 'A deployment broke off programs in the middle of a job.', '`gomqctl work` no longer passes SIGTERM'],
      ['unsafe', 'The messages of other topics were dropped, too.', '`groups discard` refuse `--topic`'],
      ['wrong', 'Purged jobs ran later, and others stayed queued for ever.', 'A purge also cancels the delayed and'],
      [
        'wrong',
        'A late relay delivered messages that had expired.',
        '`ttlMs` counts from the commit, so a message can expire in the outbox',
      ],
      ['unsafe', 'Clients could fill a small heap and end the broker.', 'With less than 4 GiB of memory'],
    ],
  ),
  ...withoutCalls(
    ['0.5.0'],
    [
      [
        'unsafe',
        "A user could replace another user's schedule.",
        'Restart the applications that set schedules on shared queues',
      ],
      [
        'unsafe',
        "A user could reach another user's jobs.",
        'Permission to publish no longer lets a user replace, list or cancel',
      ],
      [
        'kept',
        'Scripts of 0.6.0 erase and export jobs with such filters.',
        'Check scripts that erase or export with a filter',
      ],
      ['unsafe', 'It reported success for a misspelt name.', 'An erasure in an unknown queue fails'],
      [
        'kept',
        'Programs of 0.6.0 take `TIMEOUT` for a call that was never sent.',
        'Handle `OUTCOME_UNKNOWN` where you handle `TIMEOUT`** of `add`',
      ],
      [
        'wrong',
        'A job without a worker was shown as running for ever.',
        "A lost worker's attempt now ends on time even if no other worker is",
      ],
      [
        'wrong',
        'The jobs of a living worker ran twice.',
        'If a worker exits while its broker is down after a crash, the jobs that it',
      ],
      ['kept', 'Programs of 0.6.0 would end while jobs wait for their rate.', 'The event `drained` of a queue'],
      ['unsafe', 'Old versions kept the erased data.', 'Allow `s3:ListBucketVersions`'],
      ['unsafe', 'Each render made another secret.', 'Set `existingSecret` under `helm template`'],
      ['kept', 'Pipelines of 0.6.0 rely on its check of etcd.', '`helm test` needs the image of 0.6.0'],
      ['kept', 'It took no filter, and programs of 0.6.0 give one.', '`counts` applies the filter'],
      ['kept', 'Programs of 0.6.0 clean up after such deaths.', 'A listener for `dead` also gets the jobs'],
      ['kept', 'Programs of 0.6.0 rely on a handler holding its key and its slot.', 'After `timeoutMs` a worker'],
      ['unsafe', 'Queues took three times the memory that was counted.', 'Set `--groups-max` if you need more queues'],
      ['unsafe', 'The broker planned with memory that it did not have.', 'A memory limit on a parent cgroup'],
      ['unsafe', 'A backlog cost other queues their results, and its own jobs died.', 'The largest queue is'],
      [
        'kept',
        'Programs of 0.6.0 pass payloads to libraries that need a prototype.',
        'Payloads and results are now plain objects, which inherit `constructor`',
      ],
      ['added', 'It had no id.', "The JSON of a queue's job has `id`"],
      ['words', 'They spoke of groups and topics.', 'Error messages of queues are reworded, and keep their codes'],
      ['inner', 'Editors offered them.', 'The types no longer have the members that were marked'],
      [
        'words',
        'Settings differed in silence.',
        "The client warns if a queue's settings differ from those in your code",
      ],
      [
        'wrong',
        'A setting turned off the order that queues promise.',
        'Enqueue jobs without a key if they need no order',
      ],
      ['kept', 'Scripts of 0.6.0 select jobs by their causes.', 'The filter `error` also searches the causes'],
      ['wrong', 'Two jobs of one key ran at once, against the guide.', 'Put the tenant into the key'],
      [
        'inner',
        'The client forms other batches; the jobs run in the same order.',
        'Overlapping calls of `add` with different priorities',
      ],
    ],
  ),
  ...withoutCalls(
    ['0.6.0'],
    [
      [
        'unsafe',
        'A script of 0.5.0 that brought back messages also repeated a charge.',
        'leaves out jobs that would run a second time',
      ],
      ['restored', 'A script of 0.5.0 waited for an answer.', '`queues delete` does not ask'],
      ['unsafe', "A job's error could control the terminal.", 'Control characters are escaped'],
      ['restored', 'A retry loop of 0.5.0 gave up.', '`OUTCOME_UNKNOWN` is `retriable` if'],
      ['restored', 'A batch program of 0.5.0 never ended.', '`drained` waits only for jobs that will start'],
      ['unsafe', 'Two client certificates got the same connection.', '`sharedClient` shares a connection only'],
      [
        'unsafe',
        "A user counted another user's jobs by tenant and kind.",
        'Counts by kind, tenant or time include only the jobs that the user may list',
      ],
      ['wrong', 'It was another text, such as A for 65.', '`message.text` of a number or an object is its JSON'],
      ['unsafe', 'It removed or replayed everything.', 'A Unix time in seconds is refused'],
      [
        'unsafe',
        'The job failed on every attempt, and repeated its work.',
        'Progress above the limit is dropped with a warning',
      ],
      [
        'wrong',
        'The runs were not at the hour that the schedule names.',
        'The rules of time zones come with the broker',
      ],
      ['unsafe', 'An erasure succeeded, and the data was still readable.', 'if the archive is on SeaweedFS'],
      ['words', 'They named the group behind a queue.', 'Errors and advice now name a queue'],
      ['added', 'No alert told of jobs that no worker handles.', 'Load the new `ops/alerts.yml`'],
      ['wrong', 'Jobs were counted under the reason of another tenant.', 'The `waits` of a queue can list a reason'],
      ['words', 'Only standard error differs.', 'A worker without a listener or hook for failures prints'],
    ],
  ),
  ...withoutCalls(
    ['0.7.0'],
    [
      [
        'restored',
        'An import dropped waiting jobs, and exited with 0.',
        '`log import` restores lost jobs without `--all-jobs`',
      ],
      [
        'restored',
        'Handlers of 0.6.0 that wrap their errors lost their jobs.',
        'An error that quotes the refusal of a full broker uses no attempt',
      ],
      ['restored', 'A producer of 0.6.0 counted no jobs.', 'Unfiltered `counts()` gives the totals'],
      ['unsafe', 'Each save converted the payload again.', 'A checkpoint stores only what the handler has changed'],
      ['unsafe', 'A job ran twice although its worker lived.', "The broker's downtime does not count against a lease"],
      ['unsafe', 'Jobs expired in a queue without retention.', 'The retention period of SQS belongs to the queue'],
      ['unsafe', 'A job with one attempt ran many times.', 'A redrive policy and `maxAttempts` are one limit'],
      ['wrong', 'A deleted job ran again, and died.', 'An SQS delete that succeeds ends the job'],
      [
        'unsafe',
        'Other messages waited until they expired.',
        'A message that keeps failing at SQS workers goes to the back',
      ],
      ['unsafe', 'Deleted keys stayed, and the disk filled up.', 'Compressed messages are compacted too'],
      ['unsafe', 'It started without acknowledged messages.', 'A single broker that has found its log truncated'],
      [
        'restored',
        'Batches of 0.6.0 fell apart into single jobs.',
        'A batch stays whole if its jobs alternate between values of `attemptTimeoutMs`',
      ],
      ['restored', 'A batch program of 0.6.0 never ended.', '`drained` does not wait for kinds that no worker has'],
    ],
  ),
  {
    ground: 'words',
    reason: 'The terminal broke lines in the middle of words.',
    line: 'On a terminal, gomqctl breaks its errors and notes between words',
    releases: ['0.2.0', '0.3.0', '0.4.0', '0.5.0', '0.6.0', '0.7.0'],
    shownBy: [
      'on a terminal who publishes with QoS 0 is told that nothing is stored; who stores or retains is not',
      'gomqctl on a terminal says that QoS 0 stores nothing, and says nothing if a message is stored or retained',
    ],
  },
  {
    ground: 'words',
    reason: 'It was not plain English.',
    line: 'The error for malformed JSON says "is not valid JSON"',
    releases: ['0.2.0', '0.3.0', '0.4.0', '0.5.0', '0.6.0', '0.7.0'],
    shownBy: [
      'a context is added, used, shown without its password, and removed; a damaged file ends with 78',
      'a context can be added, used, shown without its password, and removed, and a damaged file of contexts ends with 78',
      'JSON with its content type is an object for those that ask for it, also in a thread',
    ],
  },
  ...withoutCalls(
    ['0.8.0'],
    [
      ['restored', 'An export of 0.7.0 skipped rows.', 'A saved default is stored'],
      ['unsafe', "A payee got another's account.", "An edited object loses the fields that the worker's schema strips"],
      ['restored', 'A handler of 0.7.0 ran on for seconds.', 'A loop of saves ends after its time limit'],
    ],
  ),
  ...withoutCalls(
    ['0.7.0', '0.8.0'],
    [
      ['unsafe', 'Each retry charged a card again.', 'A job is dead at once if its handler does not catch'],
      [
        'unsafe',
        'A cursor that was saved on abort was lost.',
        'At its timeout, `worker.close()` aborts the handlers first',
      ],
    ],
  ),
  ...withoutCalls(
    ['0.8.0'],
    [
      ['unsafe', 'Each requester could read all replies.', 'A requester no longer needs'],
      ['wrong', 'A failed request looked like an unanswered one.', 'names the last error of its handler'],
      ['wrong', 'Valid readings of devices became dead letters.', 'A typed topic accepts text whose JSON fits'],
      ['wrong', 'Orders were paid before they were created.', 'Publishes with the same key keep their order'],
      ['words', 'A terminal showed only the end of the help.', 'On a terminal, `gomq --help` shows one screen'],
    ],
  ),
  ...withoutCalls(
    ['0.5.0', '0.6.0', '0.7.0', '0.8.0'],
    [['unsafe', 'Other jobs never started.', 'A job that keeps coming back goes behind the waiting jobs']],
  ),
  ...withoutCalls(
    ['0.7.0', '0.8.0'],
    [
      ['unsafe', 'A redrive repeated a finished payment.', 'Retrying a dead job cancels its copy'],
      ['wrong', 'It advised looking at running jobs, and there were none.', 'A wait names the cancelled job'],
    ],
  ),
  ...withoutCalls(
    ['0.8.0'],
    [
      ['restored', 'A poison job killed a job of another queue.', 'A crash is shared by all queues of a client'],
      [
        'wrong',
        'Two slots counted as 66 running jobs.',
        'An absent worker counts against `inWorkMax` only with its slots',
      ],
      ['wrong', 'A cut connection spent the quota of a day.', 'A job that never reached its worker uses no quota'],
      ['unsafe', 'One disk stopped a sound majority.', 'A leader with a full or slow disk hands over'],
      ['unsafe', 'An outage killed a parent with one attempt.', '`job.results()` waits through an outage'],
    ],
  ),
  ...withoutCalls(
    ['0.9.0'],
    [
      ['unsafe', 'A deployment cancelled a half-done job.', 'A job that a closing worker gives back keeps its place'],
      ['wrong', 'One job starved its queue.', 'A job that pauses its queue or tenant more than ten times in a row'],
      ['added', 'A handler could not tell when to give up.', 'A job has the new member `postponements`'],
      ['added', 'A progress bar went blank at each deployment.', '`job.watch()` keeps the last progress'],
    ],
  ),
  {
    ground: 'words',
    reason: 'The old test compares the whole text.',
    line: 'The error of a failed parent ends with that of its child',
    releases: ['0.7.0'],
    shownBy: ["with 'fail' the ancestors die at once, and when retried wait for a later child with their key"],
  },
  {
    ground: 'added',
    reason: 'The old test lists all members of a job.',
    line: 'A job has the new members `checkpoint` and `saveCheckpoint`',
    releases: ['0.8.0'],
    shownBy: ['public objects have only these property names, also in a thread'],
  },
  ...withoutCalls(
    ['0.9.0'],
    [
      ['restored', 'A failed sensor read as 0.', 'A typed topic no longer coerces the text `null`'],
      ['unsafe', 'A caller heard that a charge had failed.', 'If several groups listen to a request with `failFast`'],
      ['unsafe', 'A flow never ended.', 'A parent that waits for a retried child lets later jobs with its key run'],
      ['restored', 'A job died at its save.', 'An object that a handler edits in place keeps the fields'],
      ['restored', 'An upload timed out.', 'The default timeout of publishes is extended while the broker stores'],
      ['unsafe', 'An upgrade killed sound jobs.', 'A job whose save needs a feature level that cannot rise yet'],
      ['wrong', 'A majority must stay available.', 'An absent broker of this release no longer keeps the level'],
    ],
  ),
  {
    ground: 'added',
    reason: 'The old test lists all methods of a job, which now has `write` and `suspend`.',
    line: 'with `job.write`, and `job.output()` reads it',
    releases: ['0.9.0'],
    shownBy: ['every call on a held job outlasts an outage that is longer than the timeout of requests'],
  },
  {
    ground: 'words',
    reason: 'The old test compares the text.',
    line: 'The error for an invalid message says so if its payload is broken JSON',
    releases: ['0.9.0'],
    shownBy: ['a typed topic tries refused text as JSON, and a refused empty payload as null'],
  },
  {
    ground: 'restored',
    reason: 'Beside an audit group, a service of 0.9.0 charged four times.',
    line: 'A request with `failFast` is never retried, by any group.',
    releases: ['0.10.0'],
    shownBy: ['with several groups, the error of one neither ends a failFast request nor its own retries'],
  },
  ...withoutCalls(
    ['0.9.0', '0.10.0'],
    [['unsafe', 'Another worker repeated the charge.', 'Nor does such a request run again after its worker was lost']],
  ),
  ...withoutCalls(
    ['0.10.0'],
    [
      [
        'restored',
        'In 0.9.0 an outage kept the order.',
        'An outage no longer reorders a queue whose handlers pause it',
      ],
      ['wrong', 'A quick subscriber lost messages.', 'A connected subscription that is behind'],
      ['wrong', 'Running devices were announced offline.', 'an old will is discarded if a connected client has left'],
      ['wrong', 'Values and refusals were missing.', '`gomqctl topics tree` shows retained values after a restart'],
      ['wrong', 'A restart ended a call that may be resent.', 'An HTTP request that a stopping broker interrupts'],
      ['unsafe', 'A backlog never finished.', 'A job that has waited for a child takes its old place'],
      ['unsafe', 'An approved job was cancelled.', '`ttlMs` no longer cancels a job that has suspended'],
      ['unsafe', 'A change was lost.', 'a suspended job does not take its name again'],
      ['unsafe', 'Ten were approved, and 10,000 paid.', 'A user who may only enqueue cannot update a job'],
      [
        'unsafe',
        'Each attempt filled the disk again.',
        'Output above `--job-output-bytes-max` makes the job dead at once',
      ],
      ['wrong', 'The output had text of a failed attempt.', '`complete` discards the chunks of a failed attempt'],
      [
        'wrong',
        'The output had a gap.',
        'A restore or a forced recovery ends the running attempt of a job with output',
      ],
      ['unsafe', 'A full disk killed the backlog.', 'A handler that a full disk refuses is'],
      ['unsafe', 'No job of a backlog could finish.', 'When memory is short, jobs that have not started'],
      ['unsafe', 'A committed job never ran.', 'A transaction refuses a queue, group or typed topic of another'],
      ['unsafe', 'Jobs were stored in both clusters.', 'A second relay of one process for the same outbox tables'],
    ],
  ),
  ...withoutCalls(
    ['0.11.0'],
    [
      ['restored', 'Jobs that poll by suspending starved their queue.', 'A job that keeps suspending'],
      ['wrong', 'The jobs of a key ran out of order, or a started job was lost.', '`log export` keeps `exclusive`'],
      ['wrong', 'A budget that did its work raised an alert.', '`GomqGroupBehind` leaves out'],
      [
        'unsafe',
        "A provider's refusals locked a tenant out for a day.",
        'An attempt that pauses its queue or tenant, and has charged nothing',
      ],
      [
        'unsafe',
        'A tenant paid twice, and was locked out.',
        'A restart or failover no longer charges running jobs again',
      ],
      [
        'wrong',
        'The manual promised that the debt stays.',
        'A rate of cost with a `burst` and a period of up to an hour',
      ],
      ['unsafe', 'One job made sound jobs dead.', 'When a child crashes with several jobs'],
      ['unsafe', "A job saw another job's user or trace.", 'Each job has its own `contextvars`'],
      ['restored', 'Approvals stopped jobs that needed no memory.', 'Jobs wait for memory'],
      ['unsafe', 'Parents lost the results of their children, and backlogs died.', 'Results and output'],
      ['unsafe', 'Paid calls were repeated in vain.', 'A job whose handler a full disk refuses waits until'],
      ['wrong', 'A parent took a dropped result for a real one.', '`job.results()` throws `DISK_FULL`'],
      ['wrong', 'The list named a worker or a budget that was not the cause.', 'The list of tenants says when'],
      ['unsafe', 'One open page kept its server from stopping.', '`job.serveOutput` with a web `Request`'],
      ['unsafe', 'A Python handler that returned a date lost its result.', 'Dates, `Decimal`, `UUID`, paths, enums'],
    ],
  ),
  ...ACCEPTED_TYPE_CHANGES.map(({ declarations: _, ...change }) => ({ ...change, shownBy: [] })),
]

/** Differences that no call and no old test shows. */
function withoutCalls(
  releases: readonly string[],
  rows: readonly [Ground, reason: string, line: string][],
): AcceptedDifference[] {
  return rows.map(([ground, reason, line]) => ({ ground, reason, line, releases, shownBy: [] }))
}
