export function ensureHostPackages(options?: { log?: (line: string) => void }): Promise<string | null>
export function unpackPackages(packages: readonly string[], folder: string, log: (line: string) => void): Promise<void>
