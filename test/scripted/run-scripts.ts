import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';

/** The state of a running script, including the output of the current command. */
interface ScriptContext {
  lines: string[];
}

/** The commands of a package's test scripts by name, and a factory for a script's initial state. */
export interface ScriptLanguage<Context extends ScriptContext> {
  readonly commands: ReadonlyMap<
    string,
    { readonly run: (context: Context, words: readonly string[]) => void }
  >;
  readonly begin: () => Context;
}

/**
 * Runs a script and returns its text with the recorded output replaced by the actual output. `#` starts a comment and
 * `>` a command. Every other line is output of the preceding command.
 */
function runScript<Context extends ScriptContext>(
  text: string,
  { commands, begin }: ScriptLanguage<Context>,
): string {
  const context = begin();
  const result: string[] = [];
  for (const line of text.split('\n')) {
    if (line.startsWith('#') || line.trim() === '') result.push(line);
    if (!line.startsWith('>')) continue;
    const [name = '', ...words] = line.slice(1).trim().split(/\s+/);
    const command = commands.get(name);
    if (command === undefined)
      throw new Error(`no command "${name}"; there are ${[...commands.keys()].join(', ')}`);
    result.push(line);
    context.lines = [];
    command.run(context, words);
    result.push(...context.lines);
  }
  return result.join('\n');
}

/** Defines one test per script in a directory. Each script must produce the output recorded in it. */
export function testScripts<Context extends ScriptContext>(
  directory: URL,
  language: ScriptLanguage<Context>,
): void {
  const rewrite = process.env.HOLDFAST_REWRITE === '1';
  describe('scripts', () => {
    for (const name of readdirSync(directory).sort()) {
      it(name.replace('.txt', '').replaceAll('-', ' '), () => {
        const file = new URL(name, directory);
        const expected = readFileSync(file, 'utf8');
        expect(expected, 'a script begins by telling what is shown and for which rule').toMatch(
          /^# [^\n]*[Rr]ule/,
        );
        const actual = runScript(expected, language);
        if (rewrite) writeFileSync(file, actual);
        else expect(actual).toBe(expected);
      });
    }
  });
}
