import { writeFileSync } from 'node:fs'
import { extname, resolve } from 'node:path'
import { NoderollError } from '../../client/noderoll-error.ts'
import type { RolloutReport } from '../../core/report/report.ts'
import { printableJson } from '../../core/text/printable.ts'
import type { KnownSpec } from '../output/known-spec.ts'
import { reportHtml } from './html.ts'
import { reportMarkdown } from './markdown.ts'

type Format = (report: RolloutReport, spec: KnownSpec) => string

const FORMATS: Readonly<Record<string, Format>> = {
  '.md': reportMarkdown,
  '.html': reportHtml,
  '.json': (report) => `${printableJson(report, 2)}\n`,
}

const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'its folder does not exist',
  EISDIR: 'it is a folder',
  EACCES: 'permission denied',
}

export function checkReportPaths(paths: readonly string[], specPath: string): void {
  for (const path of paths) {
    formatOf(path)
    if (resolve(path) === resolve(specPath))
      throw new NoderollError('usage', `--report ${path} would overwrite the spec; name another file`)
  }
}

/** Tries each file, and returns a sentence for each one that it could not write. */
export function writeReports(paths: readonly string[], report: RolloutReport, spec: KnownSpec): string[] {
  return paths.flatMap((path) => {
    try {
      writeFileSync(path, formatOf(path)(report, spec))
      return []
    } catch (error) {
      const { code = '', message } = error as NodeJS.ErrnoException
      return `could not write the report ${path}: ${REASONS[code] ?? message}`
    }
  })
}

function formatOf(path: string): Format {
  const format = FORMATS[extname(path).toLowerCase()]
  if (format !== undefined) return format
  throw new NoderollError('usage', `--report ${path} has no known format; end the name with .md, .html or .json`)
}
