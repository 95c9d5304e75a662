export function ensurePrometheus(options?: {
  log?: (line: string) => void
}): Promise<{ prometheus: string; promtool: string }>
