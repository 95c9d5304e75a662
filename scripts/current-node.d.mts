export function ensureNode(wanted: string, log: (line: string) => void): Promise<string>
