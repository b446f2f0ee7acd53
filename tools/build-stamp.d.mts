export function buildStamp(root: string): { isCurrent(): boolean; write(): void }
