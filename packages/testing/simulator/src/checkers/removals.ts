/** Records when the log declared each node lost, for L2 and L3. */
export class Removals {
  readonly #removed: { readonly node: string; readonly atMs: number }[] = [];

  lost(node: string, atMs: number): void {
    this.#removed.push({ node, atMs });
  }

  /** Returns the nodes declared lost since a time, in order, once per occurrence. */
  since(atMs: number): readonly string[] {
    return this.#removed.filter((each) => each.atMs >= atMs).map(({ node }) => node);
  }
}
