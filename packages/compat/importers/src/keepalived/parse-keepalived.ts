import { type KeepalivedHost, readLines, refuse } from './read-lines.ts';

/** One keepalived statement: its keyword and arguments, and its nested block. */
export interface KeepalivedStatement {
  readonly words: readonly string[];
  readonly file: string;
  readonly line: number;
  /** Undefined if the statement has no braces. */
  readonly block: readonly KeepalivedStatement[] | undefined;
  /** Why keepalived may have read the statement differently, if it is malformed. */
  readonly flaw?: string;
}

interface OpenStatement extends KeepalivedStatement {
  block: OpenStatement[] | undefined;
}

const SHARED_LINE = 'keepalived reads only the first statement of a line';

/** Parses one host's configuration as keepalived does. @throws HoldfastError CONFIG_SYNTAX with the position */
export function parseKeepalived(host: KeepalivedHost): readonly KeepalivedStatement[] {
  const root: OpenStatement = { words: [], file: host.main.name, line: 1, block: [] };
  const open = [root];
  for (const line of readLines(host)) {
    const parts = partsOf(line.text);
    for (const part of parts) {
      const within = open.at(-1) as OpenStatement;
      const last = within.block?.at(-1);
      if (part === '}') {
        open.pop();
        if (open.length === 0) refuse(line.file, line.line, 'unexpected "}": no block is open');
      } else if (part !== '{') {
        const words = tokenizeLine(part);
        const isInlineBlock =
          parts.length > 1 && within !== root && !(open.length > 2 && isList(within.words[0] ?? ''));
        const found = isInlineBlock ? splitAtKeywords(words) : [words];
        const flaw =
          found.length > 1 ? SHARED_LINE : hasOpenQuote(part) ? 'a quote is not closed' : undefined;
        const position = { file: line.file, line: line.line, ...(flaw && { flaw }) };
        for (const each of found) within.block?.push({ words: each, ...position, block: undefined });
      } else if (last === undefined || last.block !== undefined)
        refuse(line.file, line.line, 'unexpected "{": expected a keyword before it');
      else {
        last.block = [];
        open.push(last);
      }
    }
  }
  const unclosed = open.at(-1) as OpenStatement;
  if (unclosed !== root)
    refuse(
      unclosed.file,
      unclosed.line,
      `missing "}" for the ${unclosed.words[0] ?? ''} block that starts here`,
    );
  return root.block ?? [];
}

/** Splits a line at braces, which need no surrounding spaces. Ignores braces in double quotes and in `${...}`. */
function partsOf(text: string): string[] {
  return [...text.matchAll(/[{}]|(?:"(?:\\.|[^"\\])*"|\$\{[^{}]*\}|\\.|[^{}"\\]|["\\])+/gs)]
    .map(([part]) => part.trim())
    .filter((part) => part !== '');
}

/** Returns true for a nested block whose lines start with names or addresses instead of keywords. */
export function isList(keyword: string): boolean {
  return /^(virtual_(ipaddress(_excluded)?|routes|rules)|track_\w+|unicast_peer|notification_email|group)$/.test(
    keyword,
  );
}

const KEYWORDS = new RegExp(
  `^(${[
    'state|interface|virtual_router_id|priority|advert_int|nopreempt|preempt_delay|authentication|auth_type|auth_pass',
    'virtual_ipaddress(_excluded)?|virtual_routes|track_(script|interface|process|file)|unicast_(src_ip|peer)|group',
    'notify(_master|_backup|_fault|_stop|_up|_down)?|script|interval|timeout|rise|fall|weight|user|init_fail',
    'delay_loop|(lb|lvs)_(algo|sched|kind|method)|protocol|persistence_timeout|quorum|sorry_server|virtualhost|alpha',
    'real_server|inhibit_on_failure|[A-Z]+_(CHECK|GET)|url|path|status_code|connect_(timeout|port|ip)',
    '(nb_get_)?retry|delay_before_retry|misc_(path|timeout)',
  ].join('|')})$`,
);

/** Splits tokens into statements at known keywords, for a block that is written on one line. */
function splitAtKeywords(words: readonly string[]): string[][] {
  const found: string[][] = [];
  for (const word of words) {
    if (found.length === 0 || KEYWORDS.test(word)) found.push([word]);
    else found.at(-1)?.push(word);
  }
  return found;
}

const ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  E: '\x1b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

/** Splits a line into tokens at whitespace. Quotes, even within a token, allow spaces. C escapes work everywhere. */
export function tokenizeLine(text: string): string[] {
  const words = text.match(/(?:"(?:\\.|[^"\\])*(?:"|$)|'(?:\\.|[^'\\])*(?:'|$)|\\.|[^\s"'])+/gs) ?? [];
  return words.map((word) =>
    word.replace(
      /"((?:\\.|[^"\\])*)(?:"|$)|'((?:\\.|[^'\\])*)(?:'|$)|((?:\\.|[^"'\\])+)/gs,
      (_, double?: string, single?: string, bare?: string) => unescaped(double ?? single ?? bare ?? ''),
    ),
  );
}

/** Returns true if a quote in a string is not closed. */
export function hasOpenQuote(text: string): boolean {
  return /["']/.test(text.replace(/\\.|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'/gs, ''));
}

function unescaped(text: string): string {
  return text.replace(/\\(?:x([\da-f]+)|([0-7]{1,3})|c(.)|(.))/gis, (_, hex, octal, control, char) => {
    if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16) % 256);
    if (octal !== undefined) return String.fromCharCode(Number.parseInt(octal, 8) % 256);
    if (control !== undefined) return String.fromCharCode(control.toUpperCase().charCodeAt(0) % 32);
    return Object.hasOwn(ESCAPES, char) ? (ESCAPES[char] ?? char) : char;
  });
}
