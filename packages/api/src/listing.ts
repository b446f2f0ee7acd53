import { digits, text, withDefault } from './field.js'
import type { Defaulted, Fields, Operation } from './operation.js'
import { list, object, optional, type Shape, type Shapes, string } from './shape.js'

/** Largest number of entries of a page. */
export const PAGE_ENTRIES_MAX = 1000
/** Length of the longest name by which a list is sorted: a topic. */
export const NAME_LENGTH_MAX = 65_535

/** A page of a list. */
export interface Page<Entry> {
  readonly items: readonly Entry[]
  /** Value of `after` for the next page; missing if this page has reached the end. */
  readonly next?: string
}

/** Which page of a list is wanted. */
export interface PageInput<Cursor = string> {
  /** `next` of the page before. */
  readonly after?: Cursor | undefined
  readonly limit?: number | undefined
}

/** {@link PageInput} as a handler gets it. */
export type CheckedPage<Cursor = string> = Defaulted<PageInput<Cursor>, 'limit'>

/** An operation that answers with a list, in pages. */
export type Listing<Input, Entry, Cursor = string> = Operation<
  Input & PageInput<string | Cursor>,
  Page<Entry>,
  Input & CheckedPage<Cursor>
>

/** The fields of a list that is sorted by name. */
export const PAGE_BY_NAME: Fields<CheckedPage> = {
  after: text(NAME_LENGTH_MAX, 'Continues after this position: `next` of the previous page.'),
  limit: withDefault(digits(1, PAGE_ENTRIES_MAX, 'Entries of a page.'), 100),
}

/** The fields of a list that is sorted by the offsets of messages. */
export const PAGE_BY_OFFSET: Fields<CheckedPage<number>> = {
  after: digits(0, Number.MAX_SAFE_INTEGER, 'Begins after this offset: `next` of the page before.'),
  limit: PAGE_BY_NAME.limit,
}

/** The shape of a page with these entries. */
export function page<Entry>(entry: Shape<Entry>): Shape<Page<Entry>> {
  return object<Page<Entry>>(pageShapes(entry))
}

/** The fields of {@link page}, for a page that has more. */
export function pageShapes<Entry>(entry: Shape<Entry>): Shapes<Page<Entry>> {
  return {
    items: list(entry),
    next: optional(string('More follows: pass it as `after`. Missing: this page reached the end.')),
  }
}
