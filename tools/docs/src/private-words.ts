/** Words that GoMQ's code uses, each with the usual word of the field, which users get in their place. */
const PRIVATE_WORDS: readonly (readonly [pattern: RegExp, usual: string])[] = [
  [/\b(?:gave|giv(?:e|es|en|ing)) (?:it |them )?up\b(?! to\b)/gi, 'dead letter, cancel, or stop'],
  [/\bdead messages?\b/gi, 'dead letter'],
  [/\bhand(?:s|ed|ing)? (?:it |them |all )?out\b/gi, 'deliver, or redrive'],
  [/\b[Ii]n work\b(?![ -]queue)/g, 'running'],
  [/\bmend(?:s|ed|ing)?\b/gi, 'fix'],
  [/\bpass(?:es|ed|ing)? (?:it |them )?over\b/gi, 'skip'],
  [/\b(?:stands?|stood) still\b/gi, 'is stuck'],
  [/\bsen(?:d|ds|t) (?:it |them )?away\b/gi, 'disconnect'],
  [/\bsteer(?:s|ed|ing)?\b/gi, 'manage'],
  [/\bin earnest\b/gi, 'in production'],
  // "And also if" adds a case, and is ordinary English.
  [
    /(?<!\b(?:and|but) )\balso (?:if|when|after|while|over (?:restarts|crashes))\b/gi,
    'even if, when, after, while or across',
  ],
  [/(?<![-/.])\brights\b(?![-.]\w)/gi, 'permissions'],
  [/(?<![-/.]|^### )\btroubles\b(?![-.]\w)/gi, 'alerts'],
  [/\bthe page of (?:a|the) (?:job|queue)\b/gi, 'the job page, or the queue page'],
]

/** The same for labels. In a sentence these words are ordinary English. */
const PRIVATE_LABELS: typeof PRIVATE_WORDS = [
  [/\bTo do\b(?! \w)/g, 'Lag'],
  [/\bForget\b/g, 'Discard'],
  [/\bMove\b/g, 'Seek'],
  [/\bMembers?\b/g, 'Consumer'],
  [/\bIn progress\b/g, 'Running'],
  [/\bTime to (?:wait|run)\b/g, 'Wait time, or Run time'],
]

/** Private words as names in code: after a bracket, an operator or a keyword, and as attributes. */
const NAMES =
  /(?<=[(<[]|[{,:=?|&] ?|^ *|\b(?:const|const \w+ of|function|readonly|return|type) )(?:troubles|rights)\b|\w+=/gim

/**
 * Finds private words in a Markdown page, as `line: message`. Targets of links are left out. So are inline code,
 * signatures and transcripts: they quote names and output, which stay as they were released.
 */
export function privateWordsOfPage(markdown: string): string[] {
  return find(blank(markdown, /```console[\s\S]*?```|^\w+\(.*\): .*|`[^`\n]+`|\]\([^)\s]+\)/gm), PRIVATE_WORDS)
}

/** Finds private words in a source file of the console, except in its comments and names. */
export function privateWordsOfConsole(source: string): string[] {
  return find(blank(blank(source, /\/\*[\s\S]*?\*\/|^\s*\/\/.*/gm), NAMES), [...PRIVATE_WORDS, ...PRIVATE_LABELS])
}

function blank(text: string, pattern: RegExp): string {
  return text.replace(pattern, (found) => found.replace(/[^\n]+/g, '_'))
}

function find(text: string, words: typeof PRIVATE_WORDS): string[] {
  return text
    .split('\n')
    .flatMap((line, index) =>
      words.flatMap(([pattern, usual]) =>
        [...line.matchAll(pattern)].map(([found]) => `${index + 1}: '${found}' is not the usual word; write: ${usual}`),
      ),
    )
}
