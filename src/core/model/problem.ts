/** `where` is a field, node or machine. `what` is its problem, such as "is missing". `fix` is the solution. */
export interface Problem {
  readonly where: string
  readonly what: string
  readonly fix: string
}
