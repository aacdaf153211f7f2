/** A line that is neither empty nor a comment. The key is empty if the line is not an assignment. */
export interface VariableLine {
  readonly line: number;
  readonly key: string;
  readonly value: string;
}

/** Parses a file of shell assignments, as in `/etc/default`. */
export function linesOf(text: string): VariableLine[] {
  return text.split(/\r\n?|\n/).flatMap((whole, at) => {
    if (/^\s*(#|$)/.test(whole)) return [];
    const [, key = '', written = ''] = /^\s*(?:export\s+)?(\w+)=(.*)$/.exec(whole) ?? [];
    return [{ line: at + 1, key, value: unquoted(written) }];
  });
}

/** Returns the value of a shell assignment, without its quotes or any text after it. */
function unquoted(written: string): string {
  const [, double, single, plain] = /^(?:"([^"]*)"|'([^']*)'|([^\s#;]*))/.exec(written) ?? [];
  return (double ?? single ?? plain ?? '').trim();
}
