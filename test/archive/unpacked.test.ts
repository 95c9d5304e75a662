import { createHash } from 'node:crypto'
import { chmod, cp, readFile, stat, symlink, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { run } from '../../scripts/cache.mjs'
import { VERSION } from '../../scripts/suites.mjs'
import { outputOf, UnpackedArchive } from '../support/archive/unpacked-archive.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { installDriver } from '../support/rollout/own-driver.ts'

const archive = new UnpackedArchive()
beforeAll(() => archive.install())
afterAll(() => archive.remove())

const textOf = (path: string): Promise<string> => readFile(join(archive.root, path), 'utf8')

describeRollout('the archive, without node and temporal on the PATH', {}, (bed) => {
  async function driverForNode(fault?: string): Promise<string> {
    const program = await installDriver(bed, fault)
    await writeFile(program, (await readFile(program, 'utf8')).replace(/^#!.*/, '#!/usr/bin/env node'))
    return program
  }

  it('resizes a cluster with a driver for Node.js, and reports it', async () => {
    await bed.startCluster({ workers: 2 })
    const machines = { provider: 'program', program: await driverForNode() }

    const commands = await archive.roll(bed.spec({ machines, pools: { worker: { offering: 'large' } } }))

    const nodes = await bed.nodes()
    expect(nodes.map(({ status }) => status.capacity.cpu)).toEqual(['4', '4'])
    expect(nodes.filter(({ spec }) => spec.unschedulable)).toEqual([])
    expect(outputOf(await commands.runProgram('noderoll', ['report']))).toContain('w-2')
  })

  it("prints a command for a broken driver that works in the user's shell", async () => {
    await bed.startCluster({ workers: 1 })
    const machines = { provider: 'program', program: await driverForNode("throw new Error('a typo')") }
    const commands = await archive.computer()
    await commands.file('rollout.yaml', bed.spec({ machines }))

    const { stdout, stderr } = await commands.runProgram('noderoll', ['plan'])

    const [advice = ''] = /echo .* describe/.exec(stdout + stderr) ?? []
    expect((await commands.runProgram('/bin/sh', ['-c', advice])).stderr, stdout + stderr).toContain('a typo')
  })

  it('lets the rehearsal call a driver for Node.js', async () => {
    const { machines } = await bed.startCluster({ workers: 1 })
    const commands = await archive.computer()
    const args = [await driverForNode(), '--id', `${machines[0]?.id}`, '--offering', 'large']

    const { stdout, stderr } = await commands.runProgram('noderoll', ['rehearse', ...args])

    expect(stdout, stderr).toContain('The rehearsal stops w-1 twice')
  })
})

it.each([
  ['its full path', '"$0/noderoll"'],
  ['a relative path', 'cd "$0/.." && CDPATH=. "my programs/noderoll"'],
  ['a shell in its folder', 'cd "$0" && /bin/sh noderoll'],
  ['a link to a link, with another name', './roll'],
  ['an empty PATH', 'PATH= ./roll'],
  ['a PATH with a broken node', 'PATH=$PWD roll'],
])('starts from %s', async (_, command) => {
  const commands = await archive.computer()
  await symlink(join(archive.path, 'noderoll'), join(commands.folder, 'roll'))
  await chmod(await commands.file('node', '#!/bin/sh\nexit 1'), 0o700)

  expect(outputOf(await commands.runProgram('/bin/sh', ['-c', `${command} --version`, archive.root]))).toContain(
    VERSION,
  )
})

it.each([
  ['the command is copied alone', 'bin', ['noderoll'], 'ln -s'],
  ['its path has a colon', 'a:b', ['noderoll', 'dist/cli/main.js'], 'move the folder'],
])('says what to do if %s', async (_, folder, files, advice) => {
  const commands = await archive.computer()
  for (const file of files) await cp(join(archive.root, file), join(commands.folder, folder, file))

  const ended = await commands.runProgram(`./${folder}/noderoll`, ['--version'])

  expect(ended).toMatchObject({ code: 2, stderr: expect.stringContaining(advice) })
})

it.each([
  ['noderoll', 'Usage: noderoll '],
  ['kubectl-noderoll', 'Usage: kubectl noderoll '],
])('knows that it was started as %s', async (link, usage) => {
  const commands = await archive.computer()

  expect(outputOf(await commands.runProgram(link, ['--help']))).toContain(usage)
})

it('loads the CAs of the system', async () => {
  const count = "import { getCACertificates as all } from 'node:tls'; console.log(all('system').length)"
  const commands = await archive.computer({
    NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(count)}`,
  })

  const { stdout, stderr } = await commands.runProgram('noderoll', ['--version'])

  expect(stderr).toBe('')
  // On macOS, Node.js counts only the CAs that the user has added.
  expect(Number.parseInt(stdout, 10)).toBeGreaterThanOrEqual(process.platform === 'darwin' ? 0 : 1)
})

it.each(['main.tf', 'variables.tf', 'run.sh'])('contains %s of the Terraform module', async (name) => {
  expect(await textOf(`deploy/terraform/${name}`)).toBe(await readFile(`deploy/terraform/${name}`, 'utf8'))
})

it('writes its workflow code', async () => {
  const commands = await archive.computer()

  outputOf(await commands.runProgram('noderoll', ['worker', '--write-bundle', 'code.js']))

  expect((await readFile(join(commands.folder, 'code.js'), 'utf8')).includes('function clusterRollout')).toBe(true)
})

it('has a Node.js that takes only the libraries of C and C++ from the system', async () => {
  const list = 'process.report.getReport().sharedObjects.join("\\n")'
  const libraries = (await run(join(archive.root, 'bin/node'), ['--print', list], { env: {} })).split('\n')
  const ofSystem =
    process.platform === 'darwin'
      ? /^\/(usr\/lib|System)\//
      : /vdso|ld-linux|\/lib(c|m|dl|rt|pthread|gcc_s|stdc\+\+)\.so/

  expect(libraries.filter((path) => !path.startsWith(archive.root) && !ofSystem.test(path))).toEqual([])
})

it('has the recipes, and the licenses of both programs and of each dependency', async () => {
  const packages = (await textOf('licenses/npm-packages.txt')).match(/(?<=^={8} )\S+/gm)

  expect(packages).toEqual(expect.arrayContaining(Object.keys(JSON.parse(await textOf('package.json')).dependencies)))
  expect(await textOf('licenses/nodejs/LICENSE')).toContain('Node.js contributors')
  expect(await textOf('licenses/temporal-cli/LICENSE')).toContain('Temporal Technologies')
  expect(await textOf('licenses/sources.txt')).toMatch(/temporalio\/cli.*Mozilla Public.*go-sql-driver\/mysql/s)
  expect(await textOf('LICENSE')).toBe(await readFile(new URL('../../LICENSE', import.meta.url), 'utf8'))
  expect((await stat(join(archive.root, 'recipes/patch/apply'))).size).toBeGreaterThan(0)
})

it('is built together with the check in one file', async () => {
  expect(await run(process.execPath, [join(dirname(archive.file), 'noderoll-check.mjs'), '--version'])).toBe(VERSION)
})

it('matches its checksum, and has only files that all users can read and only their owner can change', async () => {
  const hash = createHash('sha256').update(await readFile(archive.file))
  const modes = new Set((await run('tar', ['-tvzf', archive.file])).match(/^.{10}/gm))

  expect(await readFile(`${archive.file}.sha256`, 'utf8')).toBe(`${hash.digest('hex')}  ${basename(archive.file)}\n`)
  expect([...modes].sort()).toEqual(['-rw-r--r--', '-rwxr-xr-x', 'drwxr-xr-x'])
})
