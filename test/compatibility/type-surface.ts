import ts from 'typescript'

/** A program writes values of these types. It reads the values of all other types. */
const INPUT_TYPES = /(Request|Options|^SetMaxUnavailable)$/

type Direction = 'input' | 'output'

/**
 * Describes what a TypeScript file exports, with one line for each field, parameter and possible value. If the file
 * only gains something, all earlier lines remain.
 */
export function typeSurface(file: string): string[] {
  const options = { strict: true, module: ts.ModuleKind.NodeNext, target: ts.ScriptTarget.ES2023, types: [] }
  const program = ts.createProgram([file], options)
  const checker = program.getTypeChecker()
  const source = program.getSourceFile(file)
  const module = source && checker.getSymbolAtLocation(source)
  if (module === undefined) throw new Error(`${file} is not a module`)
  const lines: string[] = []
  const exported = checker.getExportsOfModule(module).map((alias) => {
    const symbol = checker.getAliasedSymbol(alias)
    return { name: alias.name, symbol, type: checker.getDeclaredTypeOfSymbol(symbol) }
  })
  for (const { name, symbol, type } of exported) {
    lines.push(`export ${name}`)
    describeValue(name, type, INPUT_TYPES.test(name) ? 'input' : 'output', [])
    for (const signature of checker.getTypeOfSymbol(symbol).getConstructSignatures()) {
      describeParameters(`new ${name}`, signature, [type])
    }
  }
  return lines

  function describeValue(path: string, type: ts.Type, direction: Direction, parents: readonly ts.Type[]): void {
    const cases = type.isUnion() ? type.types : [type]
    const mayBeEmpty = cases.some(({ flags }) => flags & (ts.TypeFlags.Undefined | ts.TypeFlags.Null))
    if (direction === 'output' && !mayBeEmpty) lines.push(`type ${path} is always set`)
    for (const one of cases) {
      if (direction === 'output' && one.flags & ts.TypeFlags.Undefined) continue
      const isObject = (one.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) !== 0
      if (!isObject) lines.push(`type ${path}: ${checker.typeToString(one)}`)
      else if (!parents.includes(one)) describeObject(path, one, direction, [...parents, one])
    }
  }

  function describeObject(path: string, type: ts.Type, direction: Direction, parents: readonly ts.Type[]): void {
    // An exported type has its own lines.
    const name = type.isClass() ? type.symbol.name : exported.find((one) => one.type === type)?.name
    if (parents.length > 1 && name !== undefined) {
      lines.push(`type ${path}: ${name}`)
      return
    }
    // A result may become a type that extends its earlier type.
    for (const base of exported.filter((one) => direction === 'output' && type.getBaseTypes()?.includes(one.type))) {
      lines.push(`type ${path}: ${base.name}`)
    }
    const awaited = checker.getAwaitedType(type) ?? type
    const item = type.getNumberIndexType() ?? type.getStringIndexType()
    if (awaited !== type) describeValue(`${path}.then`, awaited, direction, parents)
    if (item !== undefined) describeValue(`${path}[]`, item, direction, parents)
    for (const signature of type.getCallSignatures()) {
      describeParameters(path, signature, parents)
      describeValue(`${path}()`, signature.getReturnType(), 'output', parents)
    }
    for (const field of type.getProperties().filter(isOwnAndPublic)) {
      describeValue(`${path}.${field.name}`, checker.getTypeOfSymbol(field), direction, parents)
    }
  }

  function describeParameters(path: string, { parameters }: ts.Signature, parents: readonly ts.Type[]): void {
    for (const [index, parameter] of parameters.entries()) {
      const declaration = parameter.valueDeclaration
      const isOptional = declaration && ts.isParameter(declaration) && checker.isOptionalParameter(declaration)
      if (isOptional) lines.push(`type ${path} takes ${index} arguments`)
      describeValue(`${path}(${index + 1})`, checker.getTypeOfSymbol(parameter), 'input', parents)
    }
    lines.push(`type ${path} takes ${parameters.length} arguments`)
  }
}

function isOwnAndPublic({ name, declarations = [] }: ts.Symbol): boolean {
  return !name.startsWith('#') && !declarations.some((one) => one.getSourceFile().isDeclarationFile)
}
