import { boolean, optional, type Shapes } from '../shape.js'

/** The field `isStuck` of a subscription or its client. */
export const IS_STUCK: Shapes<{ isStuck?: boolean }>['isStuck'] = optional(
  boolean('Set if the client has acknowledged nothing for five minutes while a message waited.'),
)
