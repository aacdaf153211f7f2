/** Not between a number and its unit: `(71 s)`. */
const GAP = /\s+(?!(?:s|min|h|days)\))/;

/** Lines of at most `width` characters, those after the first indented further. A word that is longer stands alone. */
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
