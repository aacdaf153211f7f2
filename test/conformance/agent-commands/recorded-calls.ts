import { readFileSync } from 'node:fs';

/** One recorded command with Pacemaker's output and exit code. */
export interface RecordedCall {
  readonly command: string;
  readonly stdout: string;
  readonly stderr: string;
  readonly code: number;
  /** Whether to wait before the call, so that earlier changes can reach the other nodes. */
  readonly afterPause: boolean;
}

/**
 * Parses a recording. The prefix of a line gives its type: `$` a command, two spaces stdout, `!` stderr, `=` a nonzero
 * exit code, `...` a pause, `#` a comment.
 */
export function readRecording(path: string): RecordedCall[] {
  const calls: { -readonly [Key in keyof RecordedCall]: RecordedCall[Key] }[] = [];
  let afterPause = false;
  for (const line of readFileSync(path, 'utf8').split('\n')) {
    const last = calls.at(-1);
    if (line.startsWith('$ ')) {
      calls.push({ command: line.slice(2), stdout: '', stderr: '', code: 0, afterPause });
      afterPause = false;
    } else if (line === '...') afterPause = true;
    else if (last && line.startsWith('  ')) last.stdout += `${line.slice(2)}\n`;
    else if (last && line.startsWith('! ')) last.stderr += `${line.slice(2)}\n`;
    else if (last && line.startsWith('= ')) last.code = Number(line.slice(2));
  }
  return calls;
}

/** Strips the program name prefixes from error output, because they are not compared. */
export function errorText(text: string): string {
  return text.replace(/^\w+: /gm, '').trim();
}

/** Splits a recorded command into its leading environment variables and its arguments. */
export function splitCommand(command: string): { environment: Record<string, string>; words: string[] } {
  const parts = [...command.matchAll(/(?:'[^']*'|"[^"]*"|[^\s'"])+/g)].map(([word]) =>
    word.replace(/'([^']*)'|"([^"]*)"/g, '$1$2'),
  );
  const environment: Record<string, string> = {};
  for (let word = parts[0]; word && /^[A-Z_]+=/.test(word); word = parts[0]) {
    const [name = '', value = ''] = word.split('=');
    environment[name] = value;
    parts.shift();
  }
  return { environment, words: parts };
}
