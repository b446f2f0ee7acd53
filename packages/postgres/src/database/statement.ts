/** A piece of SQL that is no parameter. */
export interface Name {
  readonly quoted: string
}

/** SQL, cut at its parameters. All values are text, which no library converts. */
export interface Statement {
  readonly parts: readonly string[]
  readonly values: string[]
}

/** Runs a statement. Ours select only text, for the same reason. */
export type Run = <Row = Record<string, string>>(statement: Statement) => Promise<Row[]>

/** Makes a statement, in which names and statements are SQL and all other values are parameters. */
export function sql(strings: TemplateStringsArray, ...given: (Name | Statement | string | number)[]): Statement {
  const parts = [strings[0]!]
  const values: string[] = []
  for (const [i, each] of given.entries()) {
    if (typeof each === 'object') {
      const inner = 'quoted' in each ? { parts: [each.quoted], values: [] } : each
      parts.push(parts.pop()! + inner.parts[0], ...inner.parts.slice(1))
      parts.push(parts.pop()! + strings[i + 1])
      values.push(...inner.values)
    } else {
      values.push(String(each))
      parts.push(`::text${strings[i + 1]}`)
    }
  }
  return { parts, values }
}

/** The SQL of a statement, with `$1`, `$2` and so on. */
export function textOf({ parts }: Statement): string {
  return parts.reduce((text, part, i) => `${text}$${i}${part}`)
}

/** The quoted name of a schema, or of something in it. */
export function nameOf(...path: string[]): Name {
  return { quoted: path.map((each) => `"${each.replaceAll('"', '""')}"`).join('.') }
}

/** Text in SQL, for a statement that takes no parameters. */
export function literalOf(text: string): Name {
  let tag = '$gomq$'
  while (`${text}$`.includes(tag)) tag = `$_${tag.slice(1)}`
  return { quoted: `${tag}${text}${tag}` }
}

/** An expression for an array of these texts. */
export function textsOf(texts: Iterable<string>): Statement {
  return sql`${`{${[...texts].map((text) => `"${text.replace(/["\\]/g, '\\$&')}"`)}}`}::text[]`
}

/** An expression for a time as text, in ms since 1970. */
export function msOf(time: Statement): Statement {
  return sql`round(extract(epoch from ${time})::numeric * 1000, 3)::text`
}

/** The first values of an indexed column. It takes one step in the index for each value, not one for each row. */
export async function distinct(run: Run, table: Name, column: Statement, countMax: number): Promise<string[]> {
  const found = await run<{ value: string }>(sql`with recursive found (value) as (
      select min(${column}) from ${table}
      union all select (select min(${column}) from ${table} where ${column} > value) from found where value is not null
    ) select value from found where value is not null limit ${countMax}::int`)
  return found.map(({ value }) => value)
}
