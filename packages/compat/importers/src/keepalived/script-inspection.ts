import { KEEPALIVED_STOP } from '@holdfast/protocol';
import type { ParsedHost } from './parsed-host.ts';

/** What a script does to keepalived. Many recipes give up the virtual IP by stopping it. */
export interface Inspection {
  /** Whether the script has a command that stops keepalived. */
  readonly stops: boolean;
  /** Whether it is a shell script whose own commands do so, which `ocf:holdfast:track-script` can intercept. */
  readonly canIntercept: boolean;
  /** Why the script may not work without keepalived even then, as a clause. */
  readonly doubt: string | undefined;
}

const STOP = new RegExp(KEEPALIVED_STOP);
const SHELL = /(^|\/)(ba|da)?sh$/;
const SCRIPT_FILE = /^\/\S+\.(sh|bash|py|pl)$/;
const SYSTEM_PROGRAM = /^(\/usr)?\/s?bin\//;
/** The process, its unit or its pid file, as opposed to a directory or a log that is named after it. */
const MENTION = /(?<![\w-])keepalived(?![\w/-]|\.(log|conf|sh|state))/;
const MESSAGE = /^(\S*\/)?(echo|printf|logger|log\w*|mailx?)\s/;
const SEPARATOR = /;|&&|\|\|?|\s&(?:\s|$)/;
const KEYWORDS = /^(?:(?:if|then|else|elif|do|while|until|!|\{|\w+\(\)|[\w*]+\))\s+|\(|\s)+/;

/** Looks for commands that concern keepalived in a command line, in its script, and in the scripts that this calls. */
export function inspectScript(words: readonly string[], { readScript }: ParsedHost): Inspection {
  const [program = '', ...args] = words;
  const isShell = SHELL.test(program);
  const path = isShell && args[0] !== '-c' ? args.find((each) => !each.startsWith('-')) : program;
  const doubts: string[] = [];
  const seen = new Set<string>();
  let stops = false;
  let canIntercept = false;

  const inspectText = (text: string, name: string, isWatched: boolean): void => {
    for (const [at, line] of text.split('\n').entries())
      for (const part of line.replace(/(^|\s)#.*/s, '').split(SEPARATOR)) {
        const command = part.replace(KEYWORDS, '').trim().replace(/\s+/g, ' ');
        const place = text.includes('\n') ? `line ${at + 1} of ${name}` : name;
        if (STOP.test(command)) {
          stops = true;
          if (isWatched) canIntercept = true;
          else doubts.push(`${place} stops keepalived, but not directly from a shell script`);
        } else if (!MESSAGE.test(command)) {
          if (MENTION.test(command)) doubts.push(`${place} refers to keepalived, which no longer runs`);
          for (const word of command.split(/[\s"']+/)) if (SCRIPT_FILE.test(word)) inspectFile(word, false);
        }
      }
  };
  const inspectFile = (file: string, isMain: boolean): void => {
    if (readScript === undefined || seen.has(file) || !file.startsWith('/')) return;
    seen.add(file);
    const text = readScript(file);
    if (text === undefined) {
      if (SCRIPT_FILE.test(file) || !SYSTEM_PROGRAM.test(file))
        doubts.push(`${file} cannot be read here (copy it next to this file, and import again)`);
    } else if (!text.includes('\0')) {
      const hasShell = isShell || !text.startsWith('#!') || /^#!.*[/ ](ba|da)?sh\b/.test(text);
      inspectText(text, file, isMain && hasShell);
    }
  };

  if (path !== undefined) inspectFile(path, true);
  if (isShell && args[0] === '-c') inspectText(args[1] ?? '', 'the command', true);
  else inspectText(words.join(' '), 'the command', false);
  return { stops, canIntercept, doubt: doubts[0] };
}

/** Explains how giving up the virtual IPs differs from stopping keepalived, which lasted until an operator acted. */
export const RETURNS_BY_ITSELF =
  'Once the check passes again, the node may take them back without an operator, unless it has nopreempt';

/** Returns the warning about a script that concerns keepalived and is not intercepted, or undefined if it is none. */
export function consequenceOf({ stops, doubt }: Inspection): string | undefined {
  if (doubt === undefined && !stops) return undefined;
  return (
    `${doubt ?? 'it stops keepalived'}. If the script relies on stopping keepalived, the virtual IPs stay with a ` +
    'failed service; if it starts keepalived, they get a second holder. To give them up, track a vrrp_script without ' +
    'a weight that exits with 1'
  );
}
