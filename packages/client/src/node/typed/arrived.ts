/**
 * The type of a value after it was stored: a `Set` is an array, a `Map` an object, a `URL` text, and an instance has
 * only its fields. The type of plain data stays as it is.
 */
export type Arrived<T> = unknown extends T
  ? T
  : [T] extends [Changed<T>]
    ? [Changed<T>] extends [T]
      ? T
      : Changed<T>
    : Changed<T>

// biome-ignore lint/suspicious/noConfusingVoidType: the result of a handler that returns nothing
type Unchanged = string | number | boolean | null | undefined | void | Date | Uint8Array

type Bytes = ArrayBufferLike | DataView | Uint8ClampedArray

type Method = (...parameters: never[]) => unknown

type Changed<T> = unknown extends T
  ? T
  : T extends Unchanged
    ? T
    : T extends bigint
      ? number | bigint
      : T extends Bytes
        ? Buffer
        : T extends { toJSON(...parameters: never[]): infer Json }
          ? Changed<Json>
          : T extends ReadonlyMap<unknown, infer Item>
            ? { [key: string]: Changed<Item> }
            : T extends ReadonlySet<infer Item>
              ? Changed<Item>[]
              : T extends readonly (infer Item)[]
                ? ChangedList<T, Item>
                : { [Name in keyof T as IsMethod<T[Name]> extends true ? never : Name]: Changed<T[Name]> }

/** Only a tuple is mapped, because the compiler would never finish with a recursive array. */
type ChangedList<List, Item> = Item[] extends List
  ? List extends unknown[]
    ? Changed<Item>[]
    : readonly Changed<Item>[]
  : { [Index in keyof List]: Changed<List[Index]> }

type IsMethod<Field> = unknown extends Field
  ? false
  : [Field] extends [never]
    ? false
    : Field extends Method
      ? true
      : false

/** Makes the compiler refuse a checkpoint with a part that would not come back, such as a `Set`. */
export type Checkpoint<State> = PlainData<State>

type PlainData<State> = unknown extends State
  ? State
  : State extends Unchanged | bigint
    ? State
    : State extends ReadonlySet<unknown> | ReadonlyMap<unknown, unknown> | Bytes | Method
      ? 'a checkpoint must be plain data; save a Set or a Map as an array'
      : State extends readonly (infer Item)[]
        ? readonly PlainData<Item>[]
        : { readonly [Name in keyof State]: PlainData<State[Name]> }
