import { existsSync } from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Command } from 'commander'
import { parse } from 'yaml'
import type { z } from 'zod'
import { typeSurface } from './type-surface.js'

const RECIPE_STATE = /(\$NODEROLL_STATE\/|\/var\/cache\/noderoll)[\w-]+/g

/** Lists everything in a checkout that other programs can depend on, one fact a line. */
export async function surfaceOf(root: string): Promise<string[]> {
  const load = (name: string) => import(join(root, 'src', `${name}.ts`))
  const { EXIT } = await load('cli/output/exit-codes')
  const hasTable = existsSync(join(root, 'src/providers/table.ts'))
  const { MACHINES, CONTROL_PLANES } = await load(hasTable ? 'providers/table' : 'worker/providers')
  const messages = Object.values<{ type?: string; name?: string }>(await load('api/messages'))
  const chart = join(root, 'deploy/values.yaml')
  const lines = [
    ...typeSurface(join(root, 'src/client/index.ts')),
    ...Object.keys(await load('client/index')).map((name) => `export ${name} at run time`),
    ...commandLines('noderoll', (await load('cli/program')).createProgram()),
    ...Object.entries(EXIT).map(([meaning, code]) => `exit code ${code}: ${meaning}`),
    ...specLines('spec', (await load('spec/schema')).rolloutSchema),
    ...providerLines('machines', MACHINES),
    ...providerLines('etcd', CONTROL_PLANES),
    ...Object.keys(await load('workflows/index')).map((name) => `workflow ${name}`),
    ...messages.flatMap(({ type, name }) => (type === undefined ? [] : [`${type} ${name}`])),
    ...Object.keys((await load('activities/create')).createActivities({})).map((name) => `activity ${name}`),
    ...(existsSync(chart) ? keyPaths('chart values', parse(await readFile(chart, 'utf8'))) : []),
    ...(await matchesIn(join(root, 'src'), /\bNODEROLL_[A-Z_]+/g)).map((name) => `variable ${name}`),
    ...(await matchesIn(join(root, 'src'), /(?<=')noderoll\.io\/[a-z-]+/g)).map((name) => `mark ${name}`),
    ...(await matchesIn(join(root, 'recipes'), RECIPE_STATE)).map((path) => `state of a recipe ${path}`),
  ]
  return [...new Set(lines)].sort()
}

function commandLines(path: string, { options, commands, registeredArguments }: Command): string[] {
  return [
    `command ${path}`,
    ...registeredArguments.map((_, index) => `command ${path} takes argument ${index + 1}`),
    ...options.flatMap(({ short, long, required, mandatory, argChoices = [] }) => [
      ...[short, long].filter(Boolean).map((flag) => `flag ${path} ${flag}${required ? ' VALUE' : ''}`),
      ...argChoices.map((choice) => `flag ${path} ${long} ${choice}`),
      ...(mandatory ? [] : [`flag ${path} ${long} is optional`]),
    ]),
    ...commands.flatMap((command) => commandLines(`${path} ${command.name()}`, command)),
  ]
}

function providerLines(field: string, providers: Record<string, { options: z.ZodType }>): string[] {
  return Object.entries(providers).flatMap(([name, { options }]) => specLines(`spec.${field}(${name})`, options))
}

function specLines(path: string, schema: z.ZodType): string[] {
  return schemaLines(path, schema.toJSONSchema({ io: 'input', unrepresentable: 'any' }))
}

function schemaLines(path: string, schema: z.core.JSONSchema._JSONSchema | undefined): string[] {
  if (typeof schema !== 'object') return []
  const { properties = {}, required = [], anyOf = [], oneOf = [], additionalProperties, items } = schema
  return [
    path,
    // A new required field also breaks old specs.
    ...(schema.properties ? [`${path} requires only [${required.toSorted().join(', ')}]`] : []),
    ...(schema.enum ?? [schema.const ?? schema.type ?? []].flat()).map((value) => `${path}: ${value}`),
    ...[...anyOf, ...oneOf].flatMap((one) => schemaLines(path, one)),
    ...[additionalProperties, items].flat().flatMap((one) => schemaLines(`${path}[]`, one)),
    ...Object.entries(properties).flatMap(([name, one]) => schemaLines(`${path}.${name}`, one)),
  ]
}

function keyPaths(path: string, value: unknown): string[] {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return [path]
  return [path, ...Object.entries(value).flatMap(([key, inner]) => keyPaths(`${path}.${key}`, inner))]
}

async function matchesIn(folder: string, pattern: RegExp): Promise<string[]> {
  const files = (await readdir(folder, { recursive: true, withFileTypes: true })).filter((entry) => entry.isFile())
  const texts = await Promise.all(files.map(({ parentPath, name }) => readFile(join(parentPath, name), 'utf8')))
  return texts.flatMap((text) => text.match(pattern) ?? [])
}
