export function copyProgram(root: string, home: string, paths: readonly string[]): string
