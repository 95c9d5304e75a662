import { ApplicationFailure } from '@temporalio/common'
import { DefaultLogger, type LogEntry, Runtime } from '@temporalio/worker'
import { NoderollError } from '../client/noderoll-error.ts'
import { printable, printableJson } from '../core/text/printable.ts'
import type { WorkerConfig } from './config.ts'

/** Log fields of the SDK that noderoll leaves out, because they do not help an operator. */
const NOISE = new Set(['spanContexts', 'target', 'taskToken', 'isLocal'])

/**
 * Configures the log and the metrics of the Temporal SDK. Call this function before any other SDK function. A worker
 * inside a command logs to `commandLog`, and leaves signals to the command.
 */
export function installTelemetry(
  { logLevel, metricsAddress }: WorkerConfig,
  commandLog?: NodeJS.WritableStream,
): Runtime {
  const say = process.stderr.isTTY === true && !commandLog ? sayPlainly : sayJson
  try {
    return Runtime.install({
      logger: new DefaultLogger(logLevel, (entry) => (commandLog ?? process.stderr).write(`${say(entry)}\n`)),
      ...(commandLog ? { shutdownSignals: [] } : {}),
      telemetryOptions: {
        // Without this setting, the SDK also writes its own log to stderr, in another format.
        logging: { filter: { core: 'WARN', other: 'ERROR' }, forward: {} },
        ...(metricsAddress === null ? {} : { metrics: { prometheus: { bindAddress: metricsAddress } } }),
      },
    })
  } catch (error) {
    if (metricsAddress === null) throw error
    const why = error instanceof Error ? error.message : String(error)
    const message = `could not listen on NODEROLL_METRICS_ADDRESS ${metricsAddress}: ${why}; choose another port`
    throw new NoderollError('usage', message, { cause: error })
  }
}

export function sayJson({ level, message, timestampNanos, meta }: LogEntry): string {
  return printableJson({ time: timeOf(timestampNanos), level, message, ...Object.fromEntries(fields(meta)) })
}

export function sayPlainly({ level, message, timestampNanos, meta }: LogEntry): string {
  const words = fields(meta).map(
    ([key, value]) => ` ${key}=${typeof value === 'string' ? value : JSON.stringify(value)}`,
  )
  return printable(`${timeOf(timestampNanos)} ${level.padEnd(5)} ${message}${words.join('')}`)
}

function fields(meta: LogEntry['meta']): [string, unknown][] {
  return Object.entries(meta ?? {})
    .filter(([key, value]) => !NOISE.has(key) && value !== undefined)
    .map(([key, value]) => [key, plain(value)])
}

function plain(value: unknown): unknown {
  if (typeof value === 'bigint') return value.toString()
  // Log the stack only for unexpected errors. noderoll's own failures do not need it.
  if (value instanceof ApplicationFailure) return `${value.type ?? value.name}: ${value.message}`
  return value instanceof Error ? (value.stack ?? String(value)) : value
}

function timeOf(nanos: bigint): string {
  return new Date(Number(nanos / 1_000_000n)).toISOString()
}
