import { GomqError } from '@gomq/protocol'

/** The message with which a former leader refuses its clients. */
export const NOT_LEADER = 'another broker leads now; connect to it'

/** An engine leads once: from the commit of its first record until it is deposed. */
export class LeaderRole {
  #state: 'starting' | 'leading' | 'deposed' = 'starting'

  get isLeading(): boolean {
    return this.#state === 'leading'
  }

  get isDeposed(): boolean {
    return this.#state === 'deposed'
  }

  handleLeading(): void {
    this.#state = 'leading'
  }

  handleDeposed(): void {
    this.#state = 'deposed'
  }

  /** @throws GomqError NOT_LEADER, NO_LEADER */
  checkLeading(): void {
    if (this.#state === 'deposed') throw new GomqError('NOT_LEADER', NOT_LEADER)
    if (this.#state === 'starting')
      throw new GomqError('NO_LEADER', 'the broker is still starting; connect again in a moment')
  }
}
