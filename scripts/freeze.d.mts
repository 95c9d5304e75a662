export const FROZEN_RELEASE: 'd6cf829c'
export const FROZEN_FILE: string
export function frozenCode(): Promise<string>
