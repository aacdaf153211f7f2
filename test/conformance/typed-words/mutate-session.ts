import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { haveCases, loadCases } from '../crm-syntax/cases.ts';
import type { RandomChoices } from '../scheduler/fuzz/random.ts';
import type { TypedLine } from './typed-line.ts';

/** Matches lines that open an editor, pager or wizard, leave or reset the level, or control the recording. */
const SKIPPED =
  /^(configure|erase|up|cd|quit|exit|bye|options|script|edit|save|load|commit|_\w+.*|#.*|list|reset|pager.*)\b/;
const QUERY = /^show\b/;

let sessions: readonly (readonly string[])[] | undefined;

/** Returns a random mutation of a recorded session or of one from `designs.txt`, at the `configure` level. */
export function mutateSession(random: RandomChoices): TypedLine[] {
  sessions ??= [...designs(), ...(haveCases() ? loadRecorded() : [])];
  const lines = random.pick(sessions).filter(() => !random.chance(0.05));
  // One object is renamed on every line, so that references to it stay valid.
  const renamed = `${random.pick(['web', 'db', 'vip', 'n'])}${random.integer(1, 99)}`;
  const ids = lines.flatMap((line) => /^(?:primitive|group|clone|node)\s+([\w-]+)/.exec(line)?.[1] ?? []);
  const [from] = ids.length > 0 ? [random.pick(ids)] : [];
  return lines.map((line) => {
    const named = from === undefined ? line : line.replace(new RegExp(`\\b${from}\\b`, 'g'), renamed);
    const typed = random.chance(0.4) ? mutateLine(random, named) : named;
    const kind = typed.split(/\s/)[0] ?? '';
    return QUERY.test(typed) ? { kind, line: typed, isQuestion: true } : { kind, line: typed };
  });
}

function loadRecorded(): (readonly string[])[] {
  return [...loadCases('session'), ...loadCases('session_show')].map(linesOf);
}

/** Loads typical administrator sessions for databases, storage, virtual machines and routine tasks. */
function designs(): (readonly string[])[] {
  const text = readFileSync(join(import.meta.dirname, 'designs.txt'), 'utf8');
  return text.split('\n\n').map((part) => linesOf({ cli: part.trim().split('\n') }));
}

function linesOf({ cli }: { readonly cli: string | readonly string[] }): string[] {
  return [cli]
    .flat()
    .filter((line) => !SKIPPED.test(line) && !/sort-elements|\beditor\b/.test(line))
    .map((line) => line.replaceAll('fencing-enabled', 'stonith-enabled').trim());
}

/** Changes the number, value, score, agent, quoting or case of one token, or drops the token. */
function mutateLine(random: RandomChoices, line: string): string {
  const words = line.split(' ');
  const at = random.integer(1, Math.max(1, words.length - 1));
  const word = words[at] ?? '';
  const [name = '', value] = word.split('=');
  const others: readonly (readonly string[])[] = [
    [word.replace(/\d+/, () => String(random.integer(0, 300)))],
    value === undefined
      ? [word.replace(/^inf:$/i, '100:')]
      : [`${name}=${random.pick(['5', 'true', '"a b"'])}`],
    [word.replace(/^(ocf:(heartbeat|pacemaker):)?(Dummy|Delay)$/, 'ocf:pacemaker:Stateful')],
    [word.replace(/^(\w+=)(\w+)$/, "$1'$2'")],
    [/dummy|delay|stateful/i.test(word) ? word : word.toLowerCase()],
    [],
  ];
  return [...words.slice(0, at), ...random.pick(others), ...words.slice(at + 1)].join(' ');
}
