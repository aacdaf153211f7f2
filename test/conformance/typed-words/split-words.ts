/** Splits a line into arguments as a shell does. Quotes group spaces and are removed. */
export function splitWords(line: string): string[] {
  const words = [...line.matchAll(/(?:'[^']*'|"[^"]*"|[^\s'"])+/g)];
  return words.map(([word]) => word.replace(/'([^']*)'|"([^"]*)"/g, '$1$2'));
}
