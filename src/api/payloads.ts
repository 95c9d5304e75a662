import { defaultPayloadConverter, type PayloadConverter } from '@temporalio/common'

/** Reads a payload that it cannot decode as `undefined`. A client with a codec sends such payloads. */
export function tolerant(converter: PayloadConverter): PayloadConverter {
  return {
    toPayload: (...given) => converter.toPayload(...given),
    fromPayload: (...given) => {
      try {
        return converter.fromPayload(...given)
      } catch {
        return undefined as never
      }
    },
  }
}

/**
 * Part of the workflow bundle, so that each worker has it. Otherwise, one such signal would fail every workflow task,
 * and a stopped machine would stay off.
 * @public Temporal's bundler looks for this name.
 */
export const payloadConverter: PayloadConverter = tolerant(defaultPayloadConverter)
