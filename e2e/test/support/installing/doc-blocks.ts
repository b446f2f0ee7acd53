/** A fenced block of a Markdown page. */
export interface DocBlock {
  /** The language after the opening fence: `js`, `ts`, `sh`, `json`, ...; empty for plain text. */
  readonly language: string
  /** Line number of the opening fence, from 1. */
  readonly line: number
  /** The text without the indentation of the fence. */
  readonly text: string
  /** The reason in `<!-- not run: reason -->` right above the block; undefined if it runs. */
  readonly notRun: string | undefined
  /** Whether `<!-- runs beside the next examples -->` stands right above the block: as in a terminal of its own. */
  readonly runsBeside: boolean
}

/** A command of a `sh` block, with its continuation lines joined. */
export interface DocCommand {
  readonly line: number
  readonly text: string
  /** The comment after `#` at the end of the command. */
  readonly comment: string
}

/** The fenced blocks of a page, in order. */
export function blocksOf(markdown: string): DocBlock[] {
  const lines = markdown.split('\n')
  const blocks: DocBlock[] = []
  for (let i = 0; i < lines.length; i++) {
    const fence = /^( *)(`{3,})(\w*)\s*$/.exec(lines[i]!)
    if (fence === null) continue
    const [, indent = '', ticks = '', language = ''] = fence
    const end = lines.findIndex((line, at) => at > i && line.trim() === ticks)
    if (end < 0) throw new Error(`the block at line ${i + 1} has no end`)
    const text = lines.slice(i + 1, end).map((line) => (line.startsWith(indent) ? line.slice(indent.length) : line))
    const above = lines.slice(0, i).findLast((line) => line.trim() !== '') ?? ''
    const notRun = /^\s*<!-- not run: (.+) -->\s*$/.exec(above)?.[1]
    const runsBeside = above.trim() === '<!-- runs beside the next examples -->'
    blocks.push({ language, line: i + 1, text: `${text.join('\n')}\n`, notRun, runsBeside })
    i = end
  }
  return blocks
}

/** The commands of a `sh` block, without lines that only hold a comment. */
export function commandsOf(block: DocBlock): DocCommand[] {
  const commands: DocCommand[] = []
  const lines = block.text.split('\n')
  for (let i = 0; i < lines.length; i++) {
    const first = i
    let text = lines[i]!
    while (text.endsWith('\\')) text = `${text.slice(0, -1)} ${lines[++i]!.trim()}`
    const comment = /(?:^|\s)#\s(.*)$/.exec(text)
    const command = text.slice(0, comment?.index ?? text.length).trim()
    if (command !== '') commands.push({ line: block.line + 1 + first, text: command, comment: comment?.[1] ?? '' })
  }
  return commands
}

/** What a module should print, as its comments say: `console.log(sum) // 3` gives `3`. */
export function printsOf(module: string): string[] {
  return [...module.matchAll(/console\.log\(.*\);? +\/\/ (.*)$/gm)].map((match) => match[1]!)
}

/** Whether a module runs until it is ended from outside: it begins to consume, and does not close at its end. */
export function isService(module: string): boolean {
  return /^(\S.*)?(\.work(er)?[(<]|for await |NestFactory\.)/m.test(module) && !/^await \w+\.close\(\)/m.test(module)
}
