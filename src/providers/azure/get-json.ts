import { createDefaultHttpClient, createPipelineRequest, type Pipeline, RestError } from '@azure/core-rest-pipeline'
import { errorAnswer, json } from './schema.ts'

/** For a URL that the SDK cannot build. Its pipeline still adds the token and the limits. */
export async function getJson(url: string, pipeline: Pipeline): Promise<unknown> {
  const response = await pipeline.sendRequest(createDefaultHttpClient(), createPipelineRequest({ url }))
  const body = json(response.bodyAsText ?? '')
  if (response.status === 200) return body
  const code = errorAnswer.safeParse(body).data?.error?.code ?? ''
  throw new RestError(code, { code, statusCode: response.status, response })
}
