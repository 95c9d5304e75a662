import {
  Connection,
  type ConnectionOptions,
  defaultGrpcRetryOptions,
  makeGrpcRetryInterceptor,
} from '@temporalio/client'

type GrpcInterceptor = NonNullable<ConnectionOptions['interceptors']>[number]

/**
 * The encoded field `time_skipping_config { enabled: true }`, which Temporal's TypeScript client cannot set yet. It can
 * be appended to an encoded request, because Protobuf merges concatenated messages.
 */
const ENABLED: Record<string, Uint8Array> = {
  StartWorkflowExecution: encodedField(29),
  SignalWithStartWorkflowExecution: encodedField(27),
}

/**
 * Makes workflows and their children skip time while no activity or workflow task is running. Do not use it if a
 * workflow waits for a signal with a timeout: the timeout would expire before the signal arrives.
 *
 * @public
 */
export const timeSkippingInterceptor: GrpcInterceptor = (options, nextCall) => {
  const call = nextCall(options)
  const field = ENABLED[options.method_definition.path.split('/').at(-1) ?? '']
  if (field) {
    const send = call.sendMessageWithContext.bind(call)
    call.sendMessageWithContext = (context, message) => send(context, Buffer.concat([message, field]))
  }
  return call as ReturnType<GrpcInterceptor>
}

/** A connection that skips time. A list of interceptors replaces the SDK's retries, so this one adds them again. */
export function timeSkippingConnection(address: string): Connection {
  const retry = makeGrpcRetryInterceptor(defaultGrpcRetryOptions())
  return Connection.lazy({ address, interceptors: [timeSkippingInterceptor, retry] })
}

/** Encodes a Protobuf field that contains a message whose field 1 is `true`. */
function encodedField(number: number): Uint8Array {
  const tag = (number << 3) | 2
  return Uint8Array.of((tag & 0x7f) | 0x80, tag >> 7, 2, 0x08, 0x01)
}
