import { LEVELS } from '@holdfast/crmsh-pcs';
import { ConfigurationDraft, readStatements } from '@holdfast/formats';
import { type Configuration, HoldfastError } from '@holdfast/model';
import { CONFIGURE_COMMANDS } from './configure-level.ts';

/**
 * Returns the lines for the shell if a script contains commands other than statements. Returns undefined for plain
 * statements, which are loaded as one transaction. @param level the level at which the script starts
 */
export function scriptLines(
  text: string,
  level: 'root' | 'configure' = 'root',
): readonly string[] | undefined {
  // `configure`, `commit` and `verify` may accompany plain statements, which are still committed atomically.
  const isControlCommand = (word: string): boolean => ['configure', 'commit', 'verify'].includes(word);
  const words =
    level === 'root'
      ? Object.keys(LEVELS)
      : [...Object.keys(LEVELS), ...CONFIGURE_COMMANDS].filter((each) => !isControlCommand(each));
  const lines = text.split('\n');
  const first = lines.map((line) => line.trim().split(/\s/)[0] ?? '');
  // `node` is a level name but also starts a statement.
  if (!first.some((word) => word !== 'node' && words.includes(word))) return undefined;
  try {
    readStatements(text);
    return undefined;
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    return toShellLines(text, level);
  }
}

/** Splits a script into the lines that a user would type into the shell. */
function toShellLines(text: string, level: 'root' | 'configure'): readonly string[] {
  // The final `quit` commits any pending changes.
  const entered = level === 'root' ? [] : [level];
  return [...entered, ...text.split('\n').filter((line) => line.trim() !== ''), 'quit'];
}

/** Returns true if a script enters the `configure` level itself, so that it is run instead of loaded. */
export function entersConfigureLevel(text: string): boolean {
  return /^\s*configure\s*$/m.test(text);
}

/**
 * Returns the shell lines of a script that contains `commit` but cannot be applied as a whole, so that only its invalid
 * lines are skipped. Otherwise returns undefined. @param configuration called only if needed
 */
export async function linesWithCommit(
  text: string,
  level: 'root' | 'configure',
  configuration: () => Promise<Configuration>,
): Promise<readonly string[] | undefined> {
  if (!/^\s*commit\b/m.test(text)) return undefined;
  // Only the shell gives a commit its options.
  if (/^\s*commit[ \t]+\w/m.test(text)) return toShellLines(text, level);
  try {
    const statements = readStatements(text);
    new ConfigurationDraft(await configuration()).update(statements, 'create');
    return undefined;
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    return toShellLines(text, level);
  }
}
