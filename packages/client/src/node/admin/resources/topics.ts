import type {
  DeletedTopic,
  DiskUsage,
  PolicyInfo,
  PolicyPreview,
  PolicySettings,
  TopicExplanation,
  TopicInfo,
  TopicLevel,
  WithEffect,
} from '@gomq/api'
import type { AdminCalls, DryRunOptions, Outcome } from '../admin-calls.js'
import type { CallOptions } from '../admin-transport.js'

/** Options of {@link TopicsAdmin.disk}. */
export interface DiskOptions extends CallOptions {
  /** Number of entries of each list, up to 1,000; 20 by default. */
  readonly top?: number | undefined
}

/** Topics that have stored messages. */
export class TopicsAdmin {
  readonly #calls: AdminCalls

  /** @ignore */
  constructor(calls: AdminCalls) {
    this.#calls = calls
  }

  /** The topics that you may see, by name. */
  list(options?: CallOptions): AsyncIterableIterator<TopicInfo> {
    return this.#calls.list('listTopics', {}, options)
  }

  /**
   * The next level of the topic names that begin with `under`, each with the numbers of its topic and the sums of the
   * topics below it.
   * @param under  ends with a slash, such as `'orders/'`; by default the first levels
   */
  tree(under?: string, options?: CallOptions): AsyncIterableIterator<TopicLevel> {
    return this.#calls.list(
      'listTopicLevels',
      { ...(under !== undefined && under !== '' && { under }), numbers: true },
      options,
    )
  }

  /**
   * Who gets the messages of a topic, whose filter nearly matches, and what becomes of a message there.
   * @param options  `top`: number of entries of each list, up to 1,000; 20 by default
   */
  why(topic: string, options?: CallOptions & { readonly top?: number | undefined }): Promise<TopicExplanation> {
    return this.#calls.call<'explainTopic', NonNullable<typeof options>>('explainTopic', { topic }, options)
  }

  /** What fills the disk: the largest topics that you may see, and what keeps their messages. */
  disk(options?: DiskOptions): Promise<DiskUsage> {
    return this.#calls.call<'getDiskUsage', DiskOptions>('getDiskUsage', {}, options)
  }

  /** Removes all stored messages of a topic. A dry run also reports how many bytes they have. */
  delete<IsDry extends boolean = false>(
    topic: string,
    options?: DryRunOptions<IsDry>,
  ): Promise<IsDry extends true ? Required<DeletedTopic> : Pick<DeletedTopic, 'topic' | 'before' | 'effect'>> {
    return this.#calls.call<'deleteTopic', DryRunOptions>('deleteTopic', { topic }, options) as never
  }
}

/** Retention policies. A policy is named by its topic filter. */
export class PoliciesAdmin {
  readonly #calls: AdminCalls

  /** @ignore */
  constructor(calls: AdminCalls) {
    this.#calls = calls
  }

  /** The policies that you may see, by filter. */
  list(options?: CallOptions): AsyncIterableIterator<PolicyInfo> {
    return this.#calls.list('listPolicies', {}, options)
  }

  /**
   * The policy with exactly this filter.
   * @throws GomqError NO_SUCH_POLICY
   */
  get(filter: string, options?: CallOptions): Promise<PolicyInfo> {
    return this.#calls.one('listPolicies', { filter }, options)
  }

  /** Stores a policy, and replaces the whole of one with the same filter. A dry run tells what it would remove. */
  set<IsDry extends boolean = false>(
    filter: string,
    settings: PolicySettings & DryRunOptions<IsDry>,
  ): Promise<IsDry extends true ? PolicyPreview : PolicyInfo & WithEffect> {
    return this.#calls.call<'setPolicy', PolicySettings & DryRunOptions>('setPolicy', { filter }, settings) as never
  }

  /**
   * Removes a policy, and returns it as it was. What it has removed stays removed, and a wider policy may take
   * over its topics.
   * @throws GomqError NO_SUCH_POLICY
   */
  delete<IsDry extends boolean = false>(
    filter: string,
    options?: DryRunOptions<IsDry>,
  ): Promise<Outcome<IsDry, PolicyInfo>> {
    return this.#calls.change('deletePolicy', { filter }, options)
  }
}
