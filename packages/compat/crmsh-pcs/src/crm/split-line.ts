/** Splits a line into arguments as a shell does, honouring quotes and backslash escapes. */
export function splitLine(text: string): string[] {
  const tokens = text.match(/(?:[^\s"'\\]+|\\.|"(?:[^"\\]|\\.)*"|'[^']*'|["'\\])+/gs) ?? [];
  return tokens.map((each) =>
    each.replace(/"((?:[^"\\]|\\.)*)"|'([^']*)'|\\(.)/gs, (_, double, single, escaped) =>
      double === undefined ? (single ?? escaped) : double.replace(/\\(["\\])/g, '$1'),
    ),
  );
}

/** An argument without white space that has quotes, all of them in pairs. */
const QUOTED = /^(?=\S*$)(?=.*["'])(?:[^"'\\]|\\.|"(?:[^"\\]|\\.)*"|'[^']*')+$/;
/** JSON, XML and XPath, whose quotes are part of the value. */
const STRUCTURED = /^[^"']*[[{<]/;

/** Removes the quotes that no shell has removed. Like crmsh, it takes an argument with white space literally. */
export function unquoteArgument(argument: string): string {
  return QUOTED.test(argument) && !STRUCTURED.test(argument) ? splitLine(argument).join('') : argument;
}
