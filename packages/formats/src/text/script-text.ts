/** Matches crmsh script lines that navigate or commit. They are ignored, as a script is applied in one commit. */
const SHELL_LINE = /^[ \t]*(?:configure|commit(?:[ \t]+force)?|verify|quit|exit|bye|end|up|cd\b.*)[ \t]*$/gm;

/**
 * Reduces a crmsh script to its statements. Shell control lines become empty lines, so that error positions still match
 * the script.
 */
export function scriptStatements(text: string): string {
  return text.replace(SHELL_LINE, '');
}
