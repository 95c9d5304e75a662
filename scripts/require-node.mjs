// Ends a process that runs on an older Node.js. The build puts this text in front of each program, so it imports nothing.
if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(`noderoll needs Node.js 26 or newer, and this is ${process.versions.node}; get it from nodejs.org.`)
  process.exit(2)
}
