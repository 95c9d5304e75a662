// Load it with `--import`. It prints the largest memory of the process at its end.
process.on('exit', () => console.error(`peak ${process.resourceUsage().maxRSS / 1024} MB`))
