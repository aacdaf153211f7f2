/**
 * Joins command-line arguments into a crmsh statement. A single argument that contains whitespace is the statement
 * itself, so both `configure primitive web Dummy` and `configure "primitive web Dummy"` work.
 */
export function statementText(words: readonly string[]): string {
  const [only] = words;
  if (words.length === 1 && only !== undefined && /\s/.test(only)) return only;
  return words.map(quoteArgument).join(' ');
}

/** Restores the quotes that the shell removed from an argument. */
function quoteArgument(text: string): string {
  if (/^[^\s"'\\]+$/.test(text)) return text;
  const named = /^([^=\s"']+)=(.*)$/s.exec(text);
  return named ? `${named[1]}=${quoted(named[2] ?? '')}` : quoted(text);
}

function quoted(text: string): string {
  return `"${text.replace(/[\\"]/g, '\\$&')}"`;
}
