/** `waiting`: the tool has no time limit, so the benchmark has ended the round. */
export type End = { readonly kind: 'done' } | { readonly kind: 'stopped' | 'waiting'; readonly why: string }
