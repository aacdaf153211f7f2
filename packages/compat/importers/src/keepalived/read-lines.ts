import { HoldfastError } from '@holdfast/model';
import type { ForeignFile } from '../import-result.ts';
import { ParameterDefinitions } from './parameter-definitions.ts';

/** A preprocessed keepalived line, with comments removed and parameters substituted. */
export interface KeepalivedLine {
  readonly text: string;
  readonly file: string;
  /** The source line number. All lines expanded from one sequence or definition share it. */
  readonly line: number;
}

/** The keepalived configuration files of one host. */
export interface KeepalivedHost {
  /** The host name, which selects the conditional `@NAME` lines. */
  readonly name: string;
  readonly main: ForeignFile;
  /** Returns the files that an `include` pattern on a line of the file `from` matches, in order. */
  readonly include?: (pattern: string, from: string, line: number) => readonly ForeignFile[];
  /** Returns the content of a script of the host, or undefined if it is unreadable. If absent, none is inspected. */
  readonly readScript?: (path: string) => string | undefined;
}

/** Limit on preprocessing steps, to catch runaway nested sequences and circular includes. */
const MAX_STEPS = 200_000;
/** Limit on the lines that remain, each of which may become a resource. */
const MAX_LINES = 20_000;
/** Maximum nesting of includes, sequences and definitions. */
const MAX_DEPTH = 64;
/** Maximum line length after parameter substitution. keepalived itself allows 1024 characters. */
const MAX_LINE_LENGTH = 4096;

const INCLUDE = /^include[rmwba]?\s+(\S+)$/;
/** An environment variable (keepalived 2.4). Its value is unknown here, and a default could change the master. */
const VARIABLE = /\$\{_ENV\s[^}]*\}/;
/** An environment variable as the value of a keyword that the import does not use. */
const UNUSED_VARIABLE =
  /((?:^|\s)(?:auth_pass|key\s+\d+|router_id|(?:uni|m)cast_src_ip)\s+[^\s$]*)\$\{_ENV\s[^}]*\}/g;
const CONFLICT = /^(<{7}|={7}|>{7}|\|{7})( |$)/;

/** Preprocesses one host's configuration and its includes. @throws HoldfastError CONFIG_SYNTAX with the line */
export function readLines(host: KeepalivedHost): KeepalivedLine[] {
  const reader = new LineReader(host);
  reader.readFile(host.main, 0);
  return reader.lines;
}

class LineReader {
  readonly lines: KeepalivedLine[] = [];
  readonly #host: KeepalivedHost;
  readonly #definitions: ParameterDefinitions;
  #steps = 0;

  constructor(host: KeepalivedHost) {
    this.#host = host;
    this.#definitions = new ParameterDefinitions(host.name);
  }

  readFile({ name: file, text }: ForeignFile, depth: number): void {
    this.#definitions.directory = file.includes('/') ? file.slice(0, file.lastIndexOf('/')) || '/' : '.';
    const written = text.split(/\r\n?|\n/);
    for (let at = 0; at < written.length; at += 1) {
      const raw = written[at] ?? '';
      const line = at + 1;
      this.#step({ file, line });
      if (raw.length > MAX_LINE_LENGTH)
        refuse(file, line, `the line is longer than ${MAX_LINE_LENGTH} characters`);
      if (CONFLICT.test(raw)) refuse(file, line, 'unresolved merge conflict');
      let plain = withoutComment(raw);
      // A definition may continue over several lines, which all get the line number of the first.
      if (/^(@\S+\s+)?\$\w+\s*=/.test(plain)) {
        plain = definitionLine(raw);
        while (plain.endsWith('\\') && at + 1 < written.length) {
          at += 1;
          plain = `${plain.slice(0, -1).trimEnd()}\n${definitionLine(written[at] ?? '')}`;
        }
      }
      const included = INCLUDE.exec(plain)?.[1];
      if (included === undefined) this.#expand(plain, { file, line }, depth);
      else {
        if (depth >= MAX_DEPTH) refuse(file, line, 'circular include');
        const { directory } = this.#definitions;
        for (const each of this.#host.include?.(included, file, line) ?? []) this.readFile(each, depth + 1);
        this.#definitions.directory = directory;
      }
    }
  }

  #step({ file, line }: { readonly file: string; readonly line: number }): void {
    this.#steps += 1;
    if (this.#steps > MAX_STEPS || this.lines.length > MAX_LINES)
      refuse(
        file,
        line,
        `the configuration expands to more than ${MAX_LINES} lines: check ~SEQ, ~LST and include`,
      );
  }

  #expand(written: string, position: { readonly file: string; readonly line: number }, depth: number): void {
    if (depth > MAX_DEPTH) refuse(position.file, position.line, 'recursive parameter definition');
    let text = written.trim();
    for (let replacements = 0; ; replacements += 1) {
      this.#step(position);
      if (replacements > MAX_DEPTH || text.length > MAX_LINE_LENGTH)
        refuse(position.file, position.line, 'recursive parameter definition');
      const condition = /^@(\^?)(\S+)\s+(.*)$/s.exec(text);
      if (condition) {
        const isSame = condition[2] === this.#host.name;
        if (isSame === (condition[1] === '^')) return;
        text = condition[3] ?? '';
        continue;
      }
      if (text === '' || text.startsWith('@') || this.#definitions.define(text)) return;
      const repeated = this.#definitions.repeat(text);
      if (repeated) {
        for (const assign of repeated.rounds) {
          assign();
          this.#expand(repeated.rest, position, depth + 1);
        }
        return;
      }
      if (/^~(SEQx?|LST)\b/.test(text)) refuse(position.file, position.line, `invalid sequence: ${text}`);
      const replaced = this.#definitions.replace(text);
      if (replaced === undefined) break;
      const [first = '', ...more] = replaced.split('\n');
      if (more.length > 0) {
        for (const each of [first, ...more]) this.#expand(each, position, depth + 1);
        return;
      }
      text = first.trim();
    }
    text = text.replace(UNUSED_VARIABLE, '$1_ENV');
    const variable = VARIABLE.exec(text)?.[0];
    if (variable !== undefined)
      refuse(
        position.file,
        position.line,
        `${variable} comes from the environment of keepalived on ${this.#host.name}: replace it with its value`,
      );
    this.lines.push({ text, ...position });
  }
}

/** Strips a comment, which starts at any `#` or `!` that is not in double quotes or escaped. */
function withoutComment(line: string): string {
  let isQuoted = false;
  let end = line.length;
  for (let at = 0; at < line.length; at += 1) {
    const char = line[at];
    if (char === '\\') at += 1;
    else if (char === '"') isQuoted = !isQuoted;
    else if (!isQuoted && (char === '#' || char === '!')) {
      end = at;
      break;
    }
  }
  return line.slice(0, end).trim();
}

/** A trailing backslash continues a definition even if it follows a comment. */
function definitionLine(line: string): string {
  const plain = withoutComment(line);
  return plain !== line.trim() && line.trimEnd().endsWith('\\') ? `${plain}\\` : plain;
}

export function refuse(source: string, line: number, problem: string): never {
  throw new HoldfastError('CONFIG_SYNTAX', { problem }, { source, line, column: 1 });
}
