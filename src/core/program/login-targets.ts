import { BUILT_IN_DRIVERS, type BuiltInName, type Variables } from './built-in-drivers.ts'

export type LoginTargets = { readonly targets: readonly string[] } | { readonly refusal: string }

/**
 * Returns the addresses that get the login of a built-in driver. If a variable names the API, a spec can only confirm
 * it. A refusal repeats no invalid address, which could contain a password.
 */
export function loginTargets(name: BuiltInName, asked: readonly string[], env: Variables): LoginTargets {
  const { defaultTarget, exampleTarget, isTarget, targetRule } = BUILT_IN_DRIVERS[name]
  if (defaultTarget === undefined) return { targets: asked }
  if (!asked.every(isTarget)) return { refusal: `each target ${targetRule}` }
  const { variable, ifUnset, addressIn } = defaultTarget
  const text = env[variable]?.trim() || ifUnset
  const own = text && addressIn(text)
  if (!own) {
    const fix = `set it to an https address such as ${exampleTarget} (docs/${name}.md)`
    return { refusal: `${variable} is ${text ? 'not valid' : 'not set'}; ${fix}` }
  }
  const other = asked.find((target) => addressIn(target) !== own)
  if (other === undefined) return { targets: [own] }
  const fix = `correct the target, or set ${variable} and the login for it`
  return { refusal: `the login is for ${own}, so noderoll does not send it to the target ${other}; ${fix}` }
}
