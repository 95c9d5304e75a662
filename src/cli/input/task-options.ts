import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { NoderollError } from '../../client/noderoll-error.ts'
import { RECIPES } from '../../core/model/task.ts'

export interface TaskOptions {
  readonly task?: string
  readonly kubernetesVersion?: string
  readonly excludePackage?: readonly string[]
}

/** Returns the fields of a spec that the options change. The spec's options for the same task still apply. */
export function withTaskOptions(written: unknown, { task, kubernetesVersion, excludePackage }: TaskOptions): object {
  if ((task ?? kubernetesVersion ?? excludePackage) === undefined) return {}
  if (task === undefined && written === undefined) {
    const [option, recipe] = excludePackage ? ['--exclude-package', 'patch'] : ['--kubernetes-version', 'kubeadm']
    throw new NoderollError('usage', `${option} needs a task; add --task ${recipe}`)
  }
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
  const kept = isOther ? {} : inSpec
  const fields = {
    ...kept,
    ...asked,
    ...(kubernetesVersion !== undefined && { kubernetesVersion }),
    ...(excludePackage && { exclude: [kept.exclude ?? [], excludePackage].flat() }),
  }
  return { task: fields, ...(task !== undefined && { rollout: true }) }
}

function named(text: string): { name?: string; path?: string } {
  return RECIPES.some((recipe) => recipe === text) ? { name: text } : { path: resolve(text) }
}
