export function cacheFolder(): string
export function fillOnce(
  folder: string,
  fill: (unfinished: string) => Promise<void>,
  log: (line: string) => void,
): Promise<string>
export function condaInstall(
  name: string,
  version: string,
  folder: string,
  log: (line: string) => void,
): Promise<boolean>
export function run(
  program: string,
  args: readonly string[],
  options?: { cwd?: string; env?: NodeJS.ProcessEnv },
): Promise<string>
export function pythonPackage(name: string, version: string, log: (line: string) => void): Promise<NodeJS.ProcessEnv>
export function onPath(programs: readonly string[]): string | undefined
