import { Readable } from 'node:stream'
import { answerPieces, answerText, isShortAnswer } from '@gomq/protocol/node'

/** The JSON of an answer. A long one is made as the client reads it, so it takes no more memory than its values. */
export function answerBody(answer: unknown, isExact = false): string | Readable {
  return isShortAnswer(answer) ? answerText(answer, isExact) : streamOf(answerPieces(answer, isExact))
}

/** A body that asks for the next piece when the client has space. */
export function streamOf(pieces: Iterable<string>): Readable {
  return Readable.from(pieces, { objectMode: false })
}
