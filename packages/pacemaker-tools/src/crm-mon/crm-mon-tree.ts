/** An item of a list of the monitor, with those below it. */
export interface Line {
  /** As it is printed, with its indentation. */
  readonly text: string;
  readonly children: Line[];
}

/** Lines below those that they are indented under. */
export function treeOf(lines: readonly string[]): Line[] {
  const root: Line = { text: '', children: [] };
  const above = [root];
  for (const text of lines.filter((each) => each !== '')) {
    const depth = Math.max(1, text.search(/\S/) / 2);
    const line: Line = { text, children: [] };
    above.length = Math.min(above.length, depth);
    above.at(-1)?.children.push(line);
    above.push(line);
  }
  return root.children;
}
