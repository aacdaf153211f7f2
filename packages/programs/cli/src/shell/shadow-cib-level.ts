import { basename } from 'node:path';
import { shadowNames, writeShadow } from '@holdfast/crmsh-pcs';
import { HoldfastError } from '@holdfast/model';
import type { ShellHost } from './shell-host.ts';

export const SHADOW_COMMANDS = ['new', 'use', 'import', 'list', 'diff', 'commit', 'reset', 'delete'];
/** Keywords of `cib new` and `cib use`. Any other argument is the name of a shadow CIB. */
const KEYWORDS = ['force', '--force', 'withstatus', 'empty'];

/**
 * The shell's `cib` level. Tracks whether the session operates on its original cluster or file, or on a shadow CIB
 * selected by `cib new`, `cib use` or `cib import`, as in crmsh.
 */
export class ShadowCibLevel {
  readonly #host: ShellHost;
  #name: string | undefined;
  /** The shadow CIB that a script failed to select. Lines meant for it must not reach the live cluster. */
  #failedShadow: string | undefined;

  constructor(host: ShellHost) {
    this.#host = host;
    this.#name = host.initialShadow;
  }

  /** Name of the shadow CIB in use; undefined if there is none. */
  get name(): string | undefined {
    return this.#name;
  }

  /** Rejects commands after a script has failed to select its shadow CIB. @throws HoldfastError USAGE */
  refuseAfterFailedSwitch(): void {
    if (this.#failedShadow === undefined) return;
    const problem =
      `this command was meant for shadow CIB ${this.#failedShadow}, which could not be selected; ` +
      'run "cib use live" to return to the cluster';
    throw new HoldfastError('USAGE', { problem });
  }

  /**
   * Executes a `cib` subcommand. @param rebase moves the draft to the new CIB; returns false to cancel the switch
   * @throws HoldfastError if the command fails
   */
  async execute([command = '', ...words]: readonly string[], rebase: () => Promise<boolean>): Promise<void> {
    const [name, ...others] = words.filter((each) => !KEYWORDS.includes(each));
    if (others.length > 0 && command !== 'import')
      throw new HoldfastError('USAGE', { problem: `unexpected argument "${others.join(' ')}"` });
    switch (command) {
      case 'use':
        return this.#trackSwitch(name, () => this.#use(name, rebase));
      case 'new':
        return this.#trackSwitch(name, async () => {
          await this.#create(name, words);
          await this.#use(name, rebase);
        });
      case 'import':
        return this.#trackSwitch(others[0] ?? name, async () => {
          const shadow = others[0] ?? basename(name ?? '').replace(/^shadow\.|\.(bz2|xml|crm)$/g, '');
          if (name === undefined) throw new HoldfastError('USAGE', { problem: 'missing file name' });
          this.#write(shadow, await this.#host.read(name), false);
          await this.#use(shadow, rebase);
        });
      case 'delete':
        if (name !== undefined && name === this.#name)
          throw new HoldfastError('USAGE', {
            problem: `shadow CIB ${name} is in use; run "cib use live" first`,
          });
        break;
      default:
    }
    const target = name ?? (['commit', 'diff'].includes(command) ? this.#name : undefined);
    await this.#host.run('configure:copy', [command, ...(target === undefined ? [] : [target])]);
  }

  async #trackSwitch(name: string | undefined, move: () => Promise<void>): Promise<void> {
    try {
      await move();
      this.#failedShadow = undefined;
    } catch (error) {
      if (this.#host.isScript) this.#failedShadow = name ?? '';
      throw error;
    }
  }

  async #create(name: string | undefined, words: readonly string[]): Promise<void> {
    if (name === undefined) throw new HoldfastError('USAGE', { problem: 'missing shadow CIB name' });
    const isNew = !words.some((each) => each.endsWith('force'));
    if (words.includes('empty')) this.#write(name, '', isNew);
    else await this.#host.run('configure:copy', [isNew ? 'new' : 'reset', name]);
  }

  #write(name: string, text: string, isNew: boolean): void {
    this.#host.print(`created shadow CIB ${name}: ${writeShadow(name, text, { isNew })}`);
  }

  async #use(name: string | undefined, rebase: () => Promise<boolean>): Promise<void> {
    const next = name === 'live' ? undefined : name;
    if (next !== undefined && !shadowNames().includes(next))
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'shadow CIB', id: next });
    this.#host.use(next);
    try {
      if (!(await rebase()))
        throw new HoldfastError('USAGE', {
          problem: 'the uncommitted changes are based on a different configuration: commit or refresh first',
        });
      this.#name = next;
    } finally {
      this.#host.use(this.#name);
    }
  }
}
