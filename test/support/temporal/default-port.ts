/** The computer of a test may run its own Temporal. With this variable, Node.js connects to `port` instead of 7233. */
export function withDefaultPortAt(port: number): { NODE_OPTIONS: string } {
  const preload = `import { Socket } from 'node:net'
    const { connect } = Socket.prototype
    Socket.prototype.connect = function (...args) {
      const [options] = args.flat()
      if (Number(options.port) === 7233) options.port = ${port}
      return connect.apply(this, args)
    }`
  return { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(preload)}` }
}
