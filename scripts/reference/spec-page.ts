import { readFile } from 'node:fs/promises'
import { isDeepStrictEqual } from 'node:util'
import { CONTROL_PLANES, MACHINES } from '../../src/providers/table.js'
import { rolloutSchema, targetSchema, writtenJsonSchema } from '../../src/spec/schema.js'
import { tablesOf } from './tables.js'

const EXAMPLE = new URL('../../docs/example-spec.yaml', import.meta.url)

/** Generates the text of docs/reference/spec.md from the schemas of the rollout spec and of the provider options. */
export async function specPage(): Promise<string> {
  const example = (await readFile(EXAMPLE, 'utf8')).trimEnd()
  // Select only `takeOver` and `page`, because the table of the rollout in docs/reference/spec.md already contains all other
  // target fields.
  const onlyTarget = targetSchema
    .pick({ takeOver: true, page: true })
    .describe(
      '`cluster`, `kubernetes`, `machines` and `etcd` have the same meaning as above. `noderoll release` and `noderoll status` read them from a spec, and ignore its other fields. The target also has these fields',
    )
  return `# The spec

Made by \`npm run docs\` from the schemas in \`src\`; change the descriptions there.

A spec is YAML or JSON. Everything that has a default can be left out; a field that is not listed here is refused, with its line.
A *duration* is text such as \`90s\`, \`15m\` or \`1h30m\`, or a number of seconds. [Limits and file formats](limits.md#files) lists other accepted forms.

\`\`\`yaml
${example}
\`\`\`

${tablesOf(writtenJsonSchema(rolloutSchema), 'The rollout: `clusterRollout`, `planRollout`')}

${tablesOf(writtenJsonSchema(onlyTarget), 'The target: `releaseCluster`, `clusterStatus`')}

${providerTables('machines', MACHINES)}

${providerTables('etcd', CONTROL_PLANES)}
`
}

function providerTables(where: string, providers: typeof MACHINES | typeof CONTROL_PLANES): string {
  const earlier: [provider: string, fields: Record<string, unknown>][] = []
  return Object.entries(providers)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, { options }]) => {
      const schema = writtenJsonSchema(options)
      const fields = schema.properties ?? {}
      const sameAs = (other: Record<string, unknown>): string[] =>
        Object.keys(fields).filter((field) => isDeepStrictEqual(fields[field], other[field]))
      const [like, shared = {}] = earlier.find(([, other]) => sameAs(other).length > 1) ?? []
      earlier.push([name, fields])
      const same = sameAs(shared)
      const own = {
        description: `It shares ${same.map((field) => `\`${field}\``).join(', ')} with \`${like}\``,
        properties: Object.fromEntries(Object.entries(fields).filter(([field]) => !same.includes(field))),
      }
      return tablesOf({ ...schema, ...(like && own) }, `\`${where}\` with \`provider: ${name}\``, where)
    })
    .join('\n\n')
}
