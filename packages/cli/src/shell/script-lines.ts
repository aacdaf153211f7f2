import { LEVELS } from '@holdfast/crmsh-pcs';
import { ConfigurationDraft, readStatements } from '@holdfast/formats';
import { type Configuration, HoldfastError } from '@holdfast/model';
import { CONFIGURE_COMMANDS } from './configure-level.ts';

/**
 * Lines of a script that does more than to configure, for the shell; undefined for a text of statements, which is
 * loaded as a whole. @param level where the script begins
 */
export function scriptLines(
  text: string,
  level: 'root' | 'configure' = 'root',
): readonly string[] | undefined {
  // A text of statements may say where they stand and that it is to be committed: it is so as a whole, or not at all.
  const isSteering = (word: string): boolean => ['configure', 'commit', 'verify'].includes(word);
  const words =
    level === 'root'
      ? Object.keys(LEVELS)
      : [...Object.keys(LEVELS), ...CONFIGURE_COMMANDS].filter((each) => !isSteering(each));
  const lines = text.split('\n');
  const first = lines.map((line) => line.trim().split(/\s/)[0] ?? '');
  // That word alone may begin a statement, too.
  if (!first.some((word) => word !== 'node' && words.includes(word))) return undefined;
  try {
    readStatements(text);
    return undefined;
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    return typedLines(text, level);
  }
}

/** The lines of a script as somebody types them. */
function typedLines(text: string, level: 'root' | 'configure'): readonly string[] {
  // What is left uncommitted at the end is committed there.
  const entered = level === 'root' ? [] : [level];
  return [...entered, ...text.split('\n').filter((line) => line.trim() !== ''), 'quit'];
}

/** True for statements of a script that says itself where they stand: they are typed, and not loaded. */
export function isTyped(text: string): boolean {
  return /^\s*configure\s*$/m.test(text);
}

/**
 * Lines of a text that says itself when to commit, and cannot be committed whole: what is refused is left out, as if
 * the lines were typed. Undefined for any other. @param configuration fetched for such a text only
 */
export async function linesWithCommit(
  text: string,
  level: 'root' | 'configure',
  configuration: () => Promise<Configuration>,
): Promise<readonly string[] | undefined> {
  if (!/^\s*commit\b/m.test(text)) return undefined;
  try {
    const statements = readStatements(text);
    new ConfigurationDraft(await configuration()).update(statements, 'create');
    return undefined;
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    return typedLines(text, level);
  }
}
