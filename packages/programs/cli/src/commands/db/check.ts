import {
  checkDatabase,
  type DatabaseCheck,
  formatDatabaseCheck,
  parametersOf,
  readCluster,
  readDatabases,
  reportsOf,
} from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { inspectableDatabases } from '@holdfast/replication';
import { escapeControlCharactersDeep } from '@holdfast/text';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** Longer than the daemon waits for the agents, in milliseconds. */
const TIMEOUT_MS = 50_000;
const NO_PROMOTION = { primary: null, refusal: 'this node has no leader', ok: false };

export class DbCheck extends HoldfastCommand {
  static override summary = "Compare the nodes' data, and show whose data a promotion would use.";
  static override description =
    'The resource need not be running. Exits with 1 if no promotion is possible, or if anything endangers the data.';
  static override examples = ['<%= config.bin %> db check pg'];
  static override args = { id: Args.string({ description: 'Check only this resource' }) };

  override async run(): Promise<readonly DatabaseCheck[]> {
    const { args, flags } = await this.parse(DbCheck);
    const client = this.client(flags);
    const reader = this.reader(flags);
    const state = await reader.state();
    const { information, status } =
      state && reader.staleness
        ? { information: state, status: await client.status() }
        : await readCluster(client);
    const ids = inspectableDatabases(information.configuration)
      .map(({ id }) => id)
      .filter((id) => [undefined, id, reportsOf(status, id)[0]?.parents[0]].includes(args.id));
    if (ids.length === 0)
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'replicated database', id: args.id ?? 'resource' });
    const nodes = status.nodes.filter(({ witness }) => !witness).map(({ name }) => name);
    const databases = readDatabases(information, Date.now());
    const checks: DatabaseCheck[] = [];
    for (const id of ids) {
      const { record, copies = [] } = databases.find((each) => each.id === id) ?? {};
      const found = checkDatabase(
        { id, record, copies, parameter: parametersOf(information, id) },
        nodes,
        await client.machines([], { inspect: id, timeoutMs: TIMEOUT_MS }),
      );
      // The other nodes may have promoted another instance since this node's record was written.
      const check = reader.staleness ? { ...found, ...NO_PROMOTION } : found;
      this.printLines(...formatDatabaseCheck(escapeControlCharactersDeep(check)));
      checks.push(check);
    }
    if (!checks.every(({ ok }) => ok)) process.exitCode = 1;
    return checks;
  }
}
