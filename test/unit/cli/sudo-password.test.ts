import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { readSudoPassword } from '../../../src/cli/input/sudo-password.ts'
import { folderWith } from '../../support/ssh/folder-with.ts'

const PASSWORD = '#pä$s "hunter2" \\n'

async function read(content: string | Buffer): Promise<string | null> {
  const becomePasswordFile = join(await folderWith({}), 'password')
  await writeFile(becomePasswordFile, content)
  return readSudoPassword({ becomePasswordFile })
}

describe('the file with the password for sudo', () => {
  it.each([
    ['printf', PASSWORD],
    ['an editor, with an empty line', `${PASSWORD}\n\n`],
    ['Notepad', `\uFEFF${PASSWORD}\r\n`],
    ['echo in cmd.exe', `${PASSWORD} \r\n`],
    ['PowerShell 5', Buffer.from(`\uFEFF${PASSWORD}\r\n`, 'utf16le')],
  ])('can come from %s', async (_, content) => {
    expect(await read(content)).toBe(PASSWORD)
  })

  it.each([
    ['is empty', '\n'],
    ['has several lines', `#!/bin/sh\necho ${PASSWORD}\n`],
    ['is not a text in UTF-8', Buffer.from('secret', 'utf16le')],
    ['is not in UTF-8', Buffer.from(PASSWORD, 'latin1')],
  ])('is refused without its text if it %s', async (why, content) => {
    const error = await read(content).catch(String)

    expect(error).toContain(why)
    expect(error).not.toContain('hunter2')
  })

  it('is not named in an error, because its path may be the password', async () => {
    const error = await readSudoPassword({ becomePasswordFile: 'hunter2' }).catch(String)

    expect(error).toContain('the file does not exist')
    expect(error).not.toContain('hunter2')
  })
})
