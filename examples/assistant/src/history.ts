import { randomUUID } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import { readFile, rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { ModelMessage, ToolResultPart } from 'ai'
import type { ToolCall } from './tools.js'

/** A question, and all that the model and the tools have done for it. */
export interface Turn {
  /** The id of the turn's job. */
  readonly id: string
  readonly question: string
  readonly replies: Reply[]
}

/** One reply of the model. */
export interface Reply {
  readonly text: string
  readonly messages: ModelMessage[]
  readonly calls: ToolCall[]
  /** Of the calls that have finished. */
  readonly results: string[]
}

/** The conversations, with a file for each user. Replace it with a table in your database, with a row for each turn. */
export class History {
  readonly #directory: string

  constructor(directory: string) {
    mkdirSync(directory, { recursive: true })
    this.#directory = directory
  }

  /** The turns that have started, oldest first. */
  async read(user: string): Promise<Turn[]> {
    try {
      return JSON.parse(await readFile(this.#fileOf(user), 'utf8'))
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return []
      throw error
    }
  }

  /**
   * Adds the turn, or replaces the one with its id, so a retry adds nothing twice. It needs no lock, because a user's
   * turns run one at a time.
   */
  async save(user: string, turn: Turn): Promise<void> {
    const turns = await this.read(user)
    const index = turns.findIndex(({ id }) => id === turn.id)
    turns[index === -1 ? turns.length : index] = turn
    // A crash leaves the old file or the new one, and never half of one.
    const draft = join(this.#directory, `${randomUUID()}.tmp`)
    await writeFile(draft, JSON.stringify(turns), { flush: true })
    await rename(draft, this.#fileOf(user))
  }

  #fileOf(user: string): string {
    return join(this.#directory, `${encodeURIComponent(user)}.json`)
  }
}

/** A turn as the model reads it. */
export function messagesOf({ question, replies }: Turn): ModelMessage[] {
  const messages: ModelMessage[] = [{ role: 'user', content: question }]
  for (const { messages: own, calls, results } of replies) {
    messages.push(...own)
    for (const [i, call] of calls.entries()) messages.push({ role: 'tool', content: [resultOf(call, results[i])] })
  }
  return messages
}

/** A cancelled turn leaves calls without a result. `streamText` would refuse those in every later turn. */
function resultOf({ toolCallId, toolName }: ToolCall, result = 'The outcome is unknown.'): ToolResultPart {
  return { type: 'tool-result', toolCallId, toolName, output: { type: 'text', value: result } }
}
