import { formatPool, type PoolView, paint, readPools, wantsColour } from '@holdfast/admin';
import { HoldfastError, primitivesOf } from '@holdfast/model';
import { escapeControlCharactersDeep } from '@holdfast/text';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class PoolStatus extends HoldfastCommand {
  static override summary =
    'Show which servers of a pool receive traffic, since when, and why the others do not.';
  static override examples = ['<%= config.bin %> pool status'];
  static override args = { id: Args.string({ description: 'Show only this pool' }) };

  override async run(): Promise<readonly PoolView[]> {
    const { args, flags } = await this.parse(PoolStatus);
    const state = await this.reader(flags).state();
    const all = state ? readPools(state) : [];
    // The id may also name the clone that contains the pool.
    const resource = state?.configuration.resources.find(({ id }) => id === args.id);
    const ids = new Set([args.id, ...(resource ? primitivesOf(resource).map(({ id }) => id) : [])]);
    const pools = all.filter(({ id }) => args.id === undefined || ids.has(id));
    if (args.id !== undefined && pools.length === 0)
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'running pool', id: args.id });
    if (pools.length === 0) this.printLines('no server pool is running');
    const colours = paint(wantsColour(process.stdout, process.env));
    for (const each of pools)
      this.printColoured(...formatPool(escapeControlCharactersDeep(each), Date.now(), colours));
    return pools;
  }
}
