export type Group<T> = [T, ...T[]]

/** Unlike `Map.groupBy`, it leaves out the items whose key is null, and its type says that no group is empty. */
export function groupBy<T, K>(items: Iterable<T>, keyOf: (item: T) => K | null): Map<K, Group<T>> {
  const groups = new Map<K, Group<T>>()
  for (const item of items) {
    const key = keyOf(item)
    if (key !== null && groups.get(key)?.push(item) === undefined) groups.set(key, [item])
  }
  return groups
}

/** For items that belong to several groups. */
export function groupPairs<K, V>(pairs: Iterable<readonly [K, V]>): Map<K, V[]> {
  const groups = groupBy(pairs, ([key]) => key)
  return new Map([...groups].map(([key, own]) => [key, own.map(([, value]) => value)]))
}
