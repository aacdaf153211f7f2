import { basename } from 'node:path';
import { shadowNames, writeShadow } from '@holdfast/crmsh-pcs';
import { HoldfastError } from '@holdfast/model';
import type { ShellHost } from './shell-host.ts';

/** Commands of the level `cib`. */
export const COPY_COMMANDS = ['new', 'use', 'import', 'list', 'diff', 'commit', 'reset', 'delete'];
/** Words behind `cib new` and `cib use` that are no names. */
const WORDS = ['force', '--force', 'withstatus', 'empty'];

/**
 * Target of a session: the cluster or file that it began with, or a copy of the configuration, to which `cib new`,
 * `cib use` and `cib import` go over, as in crmsh.
 */
export class WorkingCopy {
  readonly #host: ShellHost;
  #name: string | undefined;
  /** The copy that could not be had: lines that were meant for it must not reach the cluster. */
  #missed: string | undefined;

  constructor(host: ShellHost) {
    this.#host = host;
    this.#name = host.copy;
  }

  /** Name of the copy; undefined: it is none. */
  get name(): string | undefined {
    return this.#name;
  }

  /** Refuses what a script meant for a copy that is not in use. @throws HoldfastError USAGE */
  refuseAstray(): void {
    if (this.#missed === undefined) return;
    const problem = `this was meant for the copy ${this.#missed}, which is not in use; "cib use live" returns to the cluster`;
    throw new HoldfastError('USAGE', { problem });
  }

  /**
   * Carries out what stands behind `cib`. @param follow has a draft go over to what is in use now; false: it stays
   * @throws HoldfastError what is refused
   */
  async execute([command = '', ...words]: readonly string[], follow: () => Promise<boolean>): Promise<void> {
    const [name, ...others] = words.filter((each) => !WORDS.includes(each));
    if (others.length > 0 && command !== 'import')
      throw new HoldfastError('USAGE', { problem: `"${others.join(' ')}" is not expected here` });
    switch (command) {
      case 'use':
        return this.#moving(name, () => this.#use(name, follow));
      case 'new':
        return this.#moving(name, async () => {
          await this.#create(name, words);
          await this.#use(name, follow);
        });
      case 'import':
        return this.#moving(others[0] ?? name, async () => {
          const copy = others[0] ?? basename(name ?? '').replace(/^shadow\.|\.(bz2|xml|crm)$/g, '');
          if (name === undefined)
            throw new HoldfastError('USAGE', { problem: 'the name of the file is missing' });
          this.#write(copy, await this.#host.read(name), false);
          await this.#use(copy, follow);
        });
      case 'delete':
        if (name !== undefined && name === this.#name)
          throw new HoldfastError('USAGE', { problem: `${name} is in use; "cib use live" leaves it` });
        break;
      default:
    }
    const meant = name ?? (['commit', 'diff'].includes(command) ? this.#name : undefined);
    await this.#host.run('configure:copy', [command, ...(meant === undefined ? [] : [meant])]);
  }

  async #moving(name: string | undefined, move: () => Promise<void>): Promise<void> {
    try {
      await move();
      this.#missed = undefined;
    } catch (error) {
      if (this.#host.isScript) this.#missed = name ?? '';
      throw error;
    }
  }

  async #create(name: string | undefined, words: readonly string[]): Promise<void> {
    if (name === undefined) throw new HoldfastError('USAGE', { problem: 'the name of the copy is missing' });
    const isNew = !words.some((each) => each.endsWith('force'));
    if (words.includes('empty')) this.#write(name, '', isNew);
    else await this.#host.run('configure:copy', [isNew ? 'new' : 'reset', name]);
  }

  #write(name: string, text: string, isNew: boolean): void {
    this.#host.print(`${name} is a copy: ${writeShadow(name, text, { isNew })}`);
  }

  async #use(name: string | undefined, follow: () => Promise<boolean>): Promise<void> {
    const before = this.#name;
    const next = name === 'live' ? undefined : name;
    if (next !== undefined && !shadowNames().includes(next))
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'copy', id: next });
    this.#host.use(next);
    if (await follow()) this.#name = next;
    else {
      this.#host.use(before);
      throw new HoldfastError('USAGE', {
        problem: 'commit or refresh first: the draft is about another configuration',
      });
    }
  }
}
