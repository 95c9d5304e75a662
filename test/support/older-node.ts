/** With these arguments, Node.js reports the version 24. */
export const AS_NODE_24 = [
  '--import',
  'data:text/javascript,Object.defineProperty(process.versions, "node", { value: "24.9.0" })',
]

/** How each program of noderoll ends on that version. */
export const NEEDS_NODE_26 = {
  code: 2,
  stdout: '',
  stderr: 'noderoll needs Node.js 26 or newer, and this is 24.9.0; get it from nodejs.org.\n',
}
