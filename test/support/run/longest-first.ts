import { relative } from 'node:path'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { SUITES } from '../../../scripts/suites.mjs'

const ORDER = [...SUITES.test, ...SUITES.ci, ...SUITES.release]

/** Starts the files in the order of scripts/suites.mjs, so that the other processes do not wait for a slow one at the end. */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const placeOf = ({ moduleId }: TestSpecification) =>
      ORDER.findIndex((path) => relative(this.ctx.config.root, moduleId).startsWith(path))
    return (await super.sort(files)).sort((a, b) => placeOf(a) - placeOf(b))
  }
}
