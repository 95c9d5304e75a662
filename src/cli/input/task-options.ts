import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { NoderollError } from '../../client/noderoll-error.js'
import { RECIPES } from '../../core/model/task.js'

export interface TaskOptions {
  readonly task?: string
  readonly kubernetesVersion?: string
}

/** Returns the fields of a spec that the options change. The spec's options for the same task still apply. */
export function withTaskOptions(written: unknown, { task, kubernetesVersion }: TaskOptions): object {
  if (task === undefined && kubernetesVersion === undefined) return {}
  if (task === undefined && written === undefined)
    throw new NoderollError('usage', '--kubernetes-version needs a task; add --task kubeadm')
  if (task !== undefined && named(task).path !== undefined && !/[\\/]/.test(task) && !existsSync(task)) {
    const fix = `write ${RECIPES.join(' or ')}, or the path of a task folder`
    throw new NoderollError('usage', `--task: "${task}" is neither a recipe nor a folder; ${fix}`)
  }
  const inSpec: Record<string, unknown> = typeof written === 'string' ? named(written) : { ...Object(written) }
  const asked = task === undefined ? {} : named(task)
  const isOther =
    task !== undefined &&
    (inSpec.name !== undefined || inSpec.path !== undefined) &&
    (inSpec.name !== asked.name || (typeof inSpec.path === 'string' && resolve(inSpec.path) !== asked.path))
  const fields = { ...(!isOther && inSpec), ...asked, ...(kubernetesVersion !== undefined && { kubernetesVersion }) }
  return { task: fields, ...(task !== undefined && { rollout: true }) }
}

function named(text: string): { name?: string; path?: string } {
  return RECIPES.some((recipe) => recipe === text) ? { name: text } : { path: resolve(text) }
}
