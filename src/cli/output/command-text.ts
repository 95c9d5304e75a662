const NAMES =
  'accept|agent|approve|cancel|completion|init|list|pause|plan|progress|rehearse|release|report|resume|run|schema|' +
  'set-max-unavailable|start|status|undo|validate|watch|worker'
/** In a sentence, a command ends at a punctuation mark, at a bracket, or before one of these words. */
const PROSE = 'and|does|for|has|if|instead|or|shows|to|with'
const ARGUMENT = String.raw`(?:'[^']*'|[^\s(])+`
const WORD = new RegExp(String.raw`noderoll (?:${NAMES})\b(?:(?<![.,;:]) (?!(?:${PROSE}) )${ARGUMENT})*\S*|\S+`, 'g')
const ONLY_A_COMMAND = new RegExp(`^ +noderoll (?:${NAMES})( |$)`)

/** Splits a line where it may be broken. A command counts as one word, because a copy with a line break would fail. */
export function wordsOf(line: string): string[] {
  return ONLY_A_COMMAND.test(line) ? [line.trim()] : (line.match(WORD) ?? [])
}
