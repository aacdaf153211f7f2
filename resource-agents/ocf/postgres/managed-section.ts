import { lstatSync, readFileSync } from 'node:fs';
import { AgentError } from '@holdfast/agent-sdk';
import { replaceFileSync } from '@holdfast/store/files';

const OTHERS = 0o007;

/** The lines that the agent maintains in a file whose other lines belong to the host. */
export class ManagedSection {
  readonly path: string;
  readonly #begin: string;
  readonly #end: string;
  readonly #place: 'first' | 'last';
  readonly #owner: { readonly uid: number; readonly gid: number };
  readonly #hasSecret: boolean;

  /**
   * @param options.place where the section takes precedence over the other lines
   * @param options.hasSecret whether the file must be closed to users outside its owner and group
   */
  constructor(
    path: string,
    options: {
      resource: string;
      place: 'first' | 'last';
      owner: { uid: number; gid: number };
      hasSecret?: boolean;
    },
  ) {
    this.path = path;
    this.#begin = `# BEGIN holdfast ${options.resource}: the cluster overwrites this section`;
    this.#end = `# END holdfast ${options.resource}`;
    this.#place = options.place;
    this.#owner = options.owner;
    this.#hasSecret = options.hasSecret ?? false;
  }

  get lines(): string[] {
    return this.#parts().own;
  }

  /** Returns the lines of the section in a copy of the file. */
  linesIn(copy: string): string[] {
    return this.#parts(copy).own;
  }

  /** Returns true if the section has these lines, and no other line overrides them. */
  has(lines: readonly string[]): boolean {
    return this.textWith(lines) === this.#read() && !(this.#hasSecret && lstatSync(this.path).mode & OTHERS);
  }

  textWith(lines: readonly string[]): string {
    const { others } = this.#parts();
    const own = [this.#begin, ...lines, this.#end];
    // The sections of several resources in one .pgpass must not keep displacing each other.
    const all = this.#read().split('\n');
    const at = all[0]?.startsWith('# BEGIN holdfast ') ? Math.max(0, all.indexOf(this.#begin)) : 0;
    return `${others.toSpliced(this.#place === 'first' ? at : others.length, 0, ...own).join('\n')}\n`;
  }

  /** Writes the file with these lines in its section. @param path another place for the result */
  write(lines: readonly string[], path = this.path): void {
    const present = lstatSync(this.path, { throwIfNoEntry: false });
    const options = {
      mode: (present?.mode ?? 0o600) & 0o777 & ~(this.#hasSecret ? OTHERS : 0),
      owner: present ?? this.#owner,
    };
    replaceFileSync(path, this.textWith(lines), options);
  }

  /** Removes the section, and leaves these of its lines to the host. */
  dissolve(isKept: (line: string) => boolean): void {
    const present = lstatSync(this.path, { throwIfNoEntry: false });
    const all = this.#read().split('\n');
    const { own } = this.#parts();
    if (!present || !all.includes(this.#begin)) return;
    const lines = all.toSpliced(all.indexOf(this.#begin), own.length + 2, ...own.filter(isKept));
    replaceFileSync(this.path, lines.join('\n'), { mode: present.mode & 0o777, owner: present });
  }

  #parts(path = this.path): { own: string[]; others: string[] } {
    const others = this.#read(path).split('\n');
    if (others.at(-1) === '') others.pop();
    const [from, to] = [others.indexOf(this.#begin), others.indexOf(this.#end)];
    if (from < 0 && to < 0) return { own: [], others };
    if (from < 0 || to < from) throw new AgentError(`${this.path} lacks one end of its holdfast section`);
    return { own: others.splice(from, to - from + 1).slice(1, -1), others };
  }

  #read(path = this.path): string {
    const entry = lstatSync(path, { throwIfNoEntry: false });
    // Root would copy whatever the link points to into a file of the server's user.
    if (entry?.isSymbolicLink()) throw new AgentError(`${path} is a symbolic link: replace it with a file`);
    return entry ? readFileSync(path, 'utf8') : '';
  }
}
