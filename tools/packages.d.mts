/** The fields of a `package.json` that the tools read. */
export interface Manifest {
  readonly name: string
  readonly version: string
  readonly dependencies?: Readonly<Record<string, string>>
  readonly peerDependencies?: Readonly<Record<string, string>>
}

export const packages: readonly (Manifest & { readonly folder: string })[]
export function withDependencies(wanted: readonly Manifest[]): Manifest[]
export function manifestForFile(manifest: Manifest): Required<Manifest>
export function applyChangesets(checkout: string): void
