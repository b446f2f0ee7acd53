export function withBuildLock(root: string, onWaiting: () => void, build: () => unknown): Promise<void>
