/** Quotes an identifier. */
export function name(identifier: string): string {
  return `"${identifier.replaceAll('"', '""')}"`;
}

/** Quotes a string, whatever `standard_conforming_strings` says. */
export function text(value: string): string {
  return `E'${value.replace(/['\\]/g, '$&$&')}'`;
}
