/**
 * Expands `${NAME}` and `${NAME:-TEXT}` as a shell does: to the variable's value, or to TEXT if it is unset or empty.
 * TEXT may contain further expansions. Everything else is left unchanged.
 */
export function expandVariables(
  text: string,
  variables: Readonly<Record<string, string | undefined>>,
): string {
  let result = '';
  for (let at = 0; at < text.length;) {
    const open = /^\$\{(\w+)(:-|\})/.exec(text.slice(at));
    if (open === null) {
      result += text[at++];
      continue;
    }
    const [begin, name = '', next] = open;
    const inner = at + begin.length;
    const end = next === '}' ? inner : endOf(text, inner);
    if (end < 0) return result + text.slice(at);
    const otherwise = next === '}' ? '' : text.slice(inner, end - 1);
    result += variables[name] || expandVariables(otherwise, variables);
    at = end;
  }
  return result;
}

/** Returns the index after the brace that closes the expansion opened before `from`, or -1 if there is none. */
function endOf(text: string, from: number): number {
  let depth = 1;
  for (let at = from; at < text.length; at++) {
    if (text.startsWith('${', at)) depth++;
    else if (text[at] === '}' && --depth === 0) return at + 1;
  }
  return -1;
}
