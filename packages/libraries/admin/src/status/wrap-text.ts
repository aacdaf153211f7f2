/** Matches whitespace where a line may break, which excludes the space before a unit, as in `(71 s)`. */
const GAP = /\s+(?!(?:s|min|h|days)\))/;

/** Wraps text at `width` characters and indents continuation lines. A longer word gets its own line. */
export function wrapText(text: string, width: number, indent = ''): string[] {
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(GAP)) {
    if (word === '') continue;
    const start = lines.length === 0 ? '' : indent;
    if (line === '') line = `${start}${word}`;
    else if (line.length + 1 + word.length <= width) line += ` ${word}`;
    else {
      lines.push(line);
      line = `${indent}${word}`;
    }
  }
  return line === '' ? lines : [...lines, line];
}
