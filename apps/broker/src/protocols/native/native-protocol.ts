import { concatBytes } from '@gomq/protocol'
import type { Protocol } from '../protocol.js'
import { NativeTranslator } from './native-translator.js'

/**
 * The native protocol, as described in `docs/internals/protocol.md`. Its packets are those of the engine.
 * @param join  joins the chunks of a frame into one array
 */
export function nativeProtocol(join: typeof concatBytes = concatBytes): Protocol {
  return { name: 'native', open: () => new NativeTranslator(join) }
}
