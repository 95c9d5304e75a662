// npm runs this script to pack noderoll and to install it from a git URL. Both need `dist`. npm also runs it after it has
// installed the dependencies of a checkout, which needs no build. Only in that case, npm_package_resolved is not set.
const { npm_command: command = '', npm_package_resolved: packed } = process.env

if (packed || !['ci', 'install'].includes(command)) await import('./build.mjs')
