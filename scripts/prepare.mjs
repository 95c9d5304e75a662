// npm runs this script to pack noderoll and to install it from a git URL. Both need `dist`. npm also runs it after it has
// installed the dependencies of a checkout, which needs no build. Only in that case, npm_package_resolved is not set.
import './require-node.mjs'

const { npm_command: command = '', npm_package_resolved: packed, _PACOTE_NO_PREPARE_: gitUrls } = process.env
const isGlobal = process.env.npm_config_global === 'true' || process.env.npm_config_location === 'global'

// To build a package from git, npm starts a second npm, which inherits `--global`. That one replaces the installation
// with a link to a temporary clone. npm would then report success, and leave a command that does not exist.
if (isGlobal && gitUrls) {
  const url = gitUrls
    .split('\n')
    .at(-1)
    ?.replace(/^(git\+https?:\/\/)[^/]*@/, '$1')
  const working = `npm install --global "./$(npm pack --silent '${url}')"`
  console.error(`npm cannot install a git URL globally, and has removed any earlier noderoll. Run: ${working}`)
  process.exit(1)
}

if (packed || !['ci', 'install'].includes(command)) await import('./build.mjs')
