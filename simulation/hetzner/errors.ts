/** From "Error Codes" in Hetzner's API reference. It gives no status for the last two. */
const STATUS = {
  unauthorized: 401,
  forbidden: 403,
  maintenance: 403,
  resource_limit_exceeded: 403,
  not_found: 404,
  conflict: 409,
  deprecated_api_endpoint: 410,
  resource_unavailable: 412,
  invalid_input: 422,
  locked: 423,
  rate_limit_exceeded: 429,
  server_error: 500,
  timeout: 504,
  invalid_server_type: 422,
  server_not_stopped: 422,
} as const

export class Refusal extends Error {
  readonly code: keyof typeof STATUS
  readonly status: number

  constructor(code: keyof typeof STATUS, message: string) {
    super(message)
    this.code = code
    this.status = STATUS[code]
  }
}
