// @ts-check
// Derives the images of the tests with PostgreSQL from that of the benchmark `databases`.
import { copyFile, mkdir, rm, symlink } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { run } from '../cache.mjs'
import { ensureCloudNativePg } from './cloudnative-pg.mjs'
import { cached, saveImage } from './cluster-programs.mjs'
import { DATABASE_UID, ensureDatabaseImage } from './database-image.mjs'

export const POSTGRES_IMAGE = 'localhost/postgres:15'
/** The operator reads PostgreSQL's version from the tag. */
export const OPERATOR_IMAGE = 'localhost/cloudnative-pg:15'

const CONFIG = { User: `${DATABASE_UID}`, Env: ['PATH=/usr/lib/postgresql/15/bin:/usr/bin:/bin'] }

/**
 * As in Docker's official image, the stop signal asks for a fast shutdown. After SIGTERM, PostgreSQL waits for its clients.
 * @returns {Promise<string>} a folder with `image.tar`
 */
export async function ensurePostgresImage() {
  const base = await ensureDatabaseImage()
  return await cached(`${basename(base)}-postgres`, async (cwd) => {
    await copyFile(join(base, 'layer.tar'), join(cwd, 'layer.tar'))
    await saveImage(cwd, POSTGRES_IMAGE, { ...CONFIG, StopSignal: 'SIGINT' })
    await rm(join(cwd, 'layer.tar'))
  })
}

/**
 * One image runs both CloudNativePG's operator and its instances. The program has the paths of the operator's Dockerfile.
 * @returns {Promise<string>} a folder with `image.tar`
 */
export async function ensureOperatorImage() {
  const [base, operator] = [await ensureDatabaseImage(), await ensureCloudNativePg()]
  return await cached(`${basename(base)}-${basename(operator)}`, async (cwd) => {
    await copyFile(join(base, 'layer.tar'), join(cwd, 'layer.tar'))
    await mkdir(join(cwd, 'operator'))
    await copyFile(join(operator, 'manager'), join(cwd, 'operator/manager_amd64'))
    await symlink('operator/manager_amd64', join(cwd, 'manager'))
    await run('tar', ['--append', '--remove-files', '--file=layer.tar', 'operator', 'manager'], { cwd })
    await saveImage(cwd, OPERATOR_IMAGE, CONFIG)
    await rm(join(cwd, 'layer.tar'))
  })
}
