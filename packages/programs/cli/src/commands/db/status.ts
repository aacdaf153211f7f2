import {
  databaseAsJson,
  formatDatabase,
  paint,
  readDatabases,
  wantsColour,
  withForecast,
  withMaintenance,
} from '@holdfast/admin';
import { escapeControlCharactersDeep, HoldfastError } from '@holdfast/model';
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
    const client = this.client(flags);
    const reader = this.reader(flags);
    const [state, status] = await Promise.all([reader.state(), client.status()]);
    const all = (state ? readDatabases(state, nowMs) : []).map((each) =>
      // Old reports prove nothing about the replicas, and without a leader none of them would be promoted.
      reader.staleness
        ? { ...each, safeToLose: [] }
        : withForecast(withMaintenance(each, status, nowMs), status),
    );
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
