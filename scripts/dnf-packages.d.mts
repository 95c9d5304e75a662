export function ensureDnfPackages(options?: { log?: (line: string) => void }): Promise<string | null>
