import { databaseAsJson, displayedDatabases, formatDatabase, paint, wantsColour } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { escapeControlCharactersDeep } from '@holdfast/text';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class DbStatus extends HoldfastCommand {
  static override summary =
    'Show the roles, positions and lag of replicated databases, and which node failures are safe.';
  static override examples = ['<%= config.bin %> db status'];
  static override args = { id: Args.string({ description: 'Show only this resource' }) };

  override async run(): Promise<readonly unknown[]> {
    const { args, flags } = await this.parse(DbStatus);
    const nowMs = Date.now();
    const all = (await displayedDatabases(this.client(flags), this.reader(flags), nowMs)) ?? [];
    const databases = all.filter(({ id }) => args.id === undefined || id === args.id);
    if (args.id !== undefined && databases.length === 0)
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'replicated database', id: args.id });
    if (databases.length === 0) this.printLines('no replicated database has reported its status');
    const colours = paint(wantsColour(process.stdout, process.env));
    for (const each of databases)
      this.printColoured(...formatDatabase(escapeControlCharactersDeep(each), nowMs, colours));
    return databases.map(databaseAsJson);
  }
}
