import { HoldfastError } from '@holdfast/model';

/** A `key: value` line. */
export interface CorosyncEntry {
  readonly key: string;
  readonly value: string;
  readonly line: number;
}

/** A section and its contents. The whole file is a section with an empty name. */
export interface CorosyncSection {
  readonly name: string;
  readonly line: number;
  readonly entries: readonly CorosyncEntry[];
  readonly sections: readonly CorosyncSection[];
  /** Numbers of the lines that are neither an entry nor a section. Corosync 1 and 2 ignore them. */
  readonly unread: readonly number[];
}

interface OpenSection extends CorosyncSection {
  readonly entries: CorosyncEntry[];
  readonly sections: OpenSection[];
  readonly unread: number[];
}

/** Real files nest three deep. The limit protects the functions that recurse. */
const MAX_DEPTH = 32;

/**
 * Parses a `corosync.conf` of any version as Corosync does. A line is classified by testing for `{`, `:` and `}`, in
 * that order. Comments must be on their own lines.
 * @throws HoldfastError CONFIG_SYNTAX for unbalanced or too deeply nested braces
 */
export function parseCorosync(text: string, source?: string): CorosyncSection {
  const root = openSection('', 1);
  const open = [root];
  const refuse = (problem: string, line: number): never => {
    throw new HoldfastError('CONFIG_SYNTAX', { problem }, { ...(source ? { source } : {}), line, column: 1 });
  };
  for (const [at, raw] of text.split(/\r\n?|\n/).entries()) {
    const written = raw.trim();
    const line = at + 1;
    const within = open.at(-1) as OpenSection;
    if (written === '' || written.startsWith('#')) continue;
    const brace = written.indexOf('{');
    const colon = written.indexOf(':');
    if (brace >= 0) {
      if (open.length > MAX_DEPTH) refuse(`sections are nested more than ${MAX_DEPTH} deep`, line);
      const section = openSection(written.slice(0, brace).trim(), line);
      within.sections.push(section);
      open.push(section);
    } else if (colon >= 0)
      within.entries.push({
        key: written.slice(0, colon).trim(),
        value: written.slice(colon + 1).trim(),
        line,
      });
    else if (written.includes('}')) {
      open.pop();
      if (open.length === 0) refuse('unexpected "}": no section is open', line);
    } else within.unread.push(line);
  }
  const last = open.at(-1) as OpenSection;
  if (last !== root) refuse(`missing "}" for the ${last.name} section that starts here`, last.line);
  return root;
}

function openSection(name: string, line: number): OpenSection {
  return { name, line, entries: [], sections: [], unread: [] };
}

/** Returns all sections with the given path, such as `totem.interface`. */
export function sectionsOf(root: CorosyncSection, path: string): readonly CorosyncSection[] {
  return path
    .split('.')
    .reduce<readonly CorosyncSection[]>(
      (found, name) => found.flatMap(({ sections }) => sections.filter((each) => each.name === name)),
      [root],
    );
}

/** Returns the entry with the given path, such as `totem.token`. As in Corosync, the last one wins. */
export function entryOf(root: CorosyncSection, path: string): CorosyncEntry | undefined {
  const dot = path.lastIndexOf('.');
  const within = dot < 0 ? [root] : sectionsOf(root, path.slice(0, dot));
  return within.flatMap(({ entries }) => entries.filter(({ key }) => key === path.slice(dot + 1))).at(-1);
}

/** Returns all entries with their full paths. */
export function entriesOf(
  section: CorosyncSection,
  path = '',
): (CorosyncEntry & { readonly path: string })[] {
  const named = (name: string): string => (path === '' ? name : `${path}.${name}`);
  return [
    ...section.entries.map((entry) => ({ ...entry, path: named(entry.key) })),
    ...section.sections.flatMap((each) => entriesOf(each, named(each.name))),
  ];
}
