import { basename } from 'node:path';
import { shadowNames, writeShadow } from '@holdfast/crmsh-pcs';
import { HoldfastError } from '@holdfast/model';
import type { ShellHost } from './shell-host.ts';

/** The commands of the `cib` level. */
export const COPY_COMMANDS = ['new', 'use', 'import', 'list', 'diff', 'commit', 'reset', 'delete'];
/** Keywords of `cib new` and `cib use`, as opposed to shadow CIB names. */
const WORDS = ['force', '--force', 'withstatus', 'empty'];

/**
 * The shell's `cib` level. Tracks whether the session operates on its original cluster or file, or on a shadow CIB
 * selected by `cib new`, `cib use` or `cib import`, as in crmsh.
 */
export class WorkingCopy {
  readonly #host: ShellHost;
  #name: string | undefined;
  /** The shadow CIB that a script failed to select. Lines meant for it must not reach the live cluster. */
  #missed: string | undefined;

  constructor(host: ShellHost) {
    this.#host = host;
    this.#name = host.copy;
  }

  /** Name of the shadow CIB in use; undefined if there is none. */
  get name(): string | undefined {
    return this.#name;
  }

  /** Rejects commands after a script has failed to select its shadow CIB. @throws HoldfastError USAGE */
  refuseAstray(): void {
    if (this.#missed === undefined) return;
    const problem = `this was meant for the copy ${this.#missed}, which is not in use; "cib use live" returns to the cluster`;
    throw new HoldfastError('USAGE', { problem });
  }

  /**
   * Executes a `cib` subcommand. @param rebase moves the draft to the new CIB; returns false to cancel the switch
   * @throws HoldfastError if the command fails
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
