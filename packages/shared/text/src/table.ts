interface TableLayout {
  /** Number of spaces between columns. @default 2 */
  readonly gap?: number;
  /** Widths of the leading columns, which a longer cell overflows. @default the width of each column's longest cell */
  readonly widths?: readonly number[];
}

/** Formats rows as lines with left-aligned columns and no trailing spaces. */
export function formatTable(
  rows: readonly (readonly string[])[],
  { gap = 2, widths = [] }: TableLayout = {},
): string[] {
  const longest: number[] = [];
  for (const row of rows)
    for (const [column, cell] of row.entries()) longest[column] = Math.max(longest[column] ?? 0, cell.length);
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column] ?? longest[column] ?? 0))
      .join(' '.repeat(gap))
      .trimEnd(),
  );
}
