import type { IncomingMessage, ServerResponse } from 'node:http'
import type { SimulatedCloud } from '../cloud/cloud.ts'
import { LocalServer } from '../local-server.ts'
import { type CloudStackOptions, Commands, type Refused } from './commands.ts'
import { Faults } from './faults.ts'
import { type Keys, signatureProblem } from './signature-check.ts'

export interface LoggedCommand {
  readonly command: string
  /** Name of the VM that the command changes, or null. */
  readonly vm: string | null
  readonly method: string
  readonly parameters: Readonly<Record<string, string>>
  /** True if the command has started a change. */
  readonly effective: boolean
}

/** CloudStack's API for the machines of a simulated cloud. Checks signatures like a real server. */
export class SimulatedCloudStack {
  readonly faults = new Faults()
  readonly keys: Keys = { apiKey: 'api-key', secretKey: 'secret-key' }
  readonly log: LoggedCommand[] = []
  readonly #commands: Commands
  #recorded: { readonly command: string; readonly body: object }[] = []
  readonly #server = new LocalServer((request, response) => this.#handle(request, response))
  #url = ''

  constructor(cloud: SimulatedCloud, options: CloudStackOptions = {}) {
    this.#commands = new Commands(cloud, options)
  }

  async start(): Promise<void> {
    this.#url = `${await this.#server.start()}/client/api`
  }

  close(): Promise<void> {
    return this.#server.close()
  }

  get url(): string {
    return this.#url
  }

  /** Environment variables with which a worker uses this API. */
  get environment(): Readonly<Record<string, string>> {
    const { apiKey, secretKey } = this.keys
    return {
      NODEROLL_CLOUDSTACK_URL: this.#url,
      NODEROLL_CLOUDSTACK_API_KEY: apiKey,
      NODEROLL_CLOUDSTACK_SECRET_KEY: secretKey,
    }
  }

  /** Restarts the management server: all running jobs fail, but their changes continue. */
  restart(): void {
    this.#commands.jobs.cancelAll()
  }

  /** Returns the changes of VMs, such as `stopVirtualMachine w-1`. */
  acts(): string[] {
    return this.log.filter(({ effective }) => effective).map(({ command, vm }) => `${command} ${vm}`)
  }

  /** Starts to record all responses. Each later response is added to the returned list. */
  recordAnswers(): readonly { readonly command: string; readonly body: object }[] {
    this.#recorded = []
    return this.#recorded
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = 'GET' } = request
    const signed = new URLSearchParams(method === 'POST' ? await textOf(request) : (request.url ?? '').split('?')[1])
    // CloudStack ignores the letter case of parameter names.
    const query = new URLSearchParams([...signed].map(([name, value]): [string, string] => [name.toLowerCase(), value]))
    const command = query.get('command') ?? ''
    const effect = this.faults.take(command, this.#commands.offeringIn(query))
    if (effect?.kind === 'silent') return
    if (effect?.kind === 'html') {
      response.writeHead(502, { 'content-type': 'text/html' }).end('<html><h1>502 Bad Gateway</h1></html>')
      return
    }
    if (command === 'listKubernetesClusters') await this.#commands.scan()
    const answer = this.#answer(method, signed, query, effect)
    if (effect?.kind === 'answerLost') {
      response.destroy()
      return
    }
    const body = 'refused' in answer ? errorBody(answer) : answer.body
    this.#recorded.push({ command, body })
    const name = 'refused' in answer && answer.code === 432 ? 'errorresponse' : `${command.toLowerCase()}response`
    const status = 'refused' in answer ? answer.code : 200
    response.writeHead(status, { 'content-type': 'application/json; charset=UTF-8' })
    response.end(JSON.stringify({ [name]: body }))
  }

  #answer(method: string, signed: URLSearchParams, query: URLSearchParams, effect: ReturnType<Faults['take']>) {
    const command = query.get('command') ?? ''
    const problem = signatureProblem(signed, this.keys, Date.now())
    if (problem !== null) return refused(401, problem)
    const isRead = /^(list|get|query)/.test(command)
    if (!isRead && method !== 'POST') return refused(401, 'only POST is allowed for this command')
    if (effect?.kind === 'error') return refused(effect.error.code, effect.error.text)
    const answer = this.#commands.run(command, query, effect)
    if (!isRead) {
      const vm = this.#commands.vmIn(query)?.name ?? null
      const parameters = Object.fromEntries(query)
      this.log.push({ command, vm, method, parameters, effective: 'effective' in answer && answer.effective === true })
    }
    return answer
  }
}

function refused(code: number, text: string): Refused {
  return { refused: true, code, text }
}

function errorBody({ code, text }: Refused): object {
  return { uuidList: [], errorcode: code, cserrorcode: 4350, errortext: text }
}

async function textOf(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = []
  for await (const chunk of request as AsyncIterable<Buffer>) chunks.push(chunk)
  return Buffer.concat(chunks).toString()
}
