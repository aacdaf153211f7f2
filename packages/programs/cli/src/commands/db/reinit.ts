import { reinitReplica } from '@holdfast/admin';
import { obstacleText, rehearse } from '@holdfast/replication';
import { Args } from '@oclif/core';
import { acceptFlag } from '../../command/accept-flag.ts';
import { DATABASE_ARGUMENT, DatabaseCommand, databaseFlags } from '../../command/database-command.ts';

export class DbReinit extends DatabaseCommand {
  static override summary = 'Rebuild the replica on a node from the primary.';
  static override description =
    'The old data directory is renamed to DIRECTORY.aside-TIME and never deleted, so the disk needs space for both. ' +
    'If the command is interrupted or times out after copying has begun, copying continues.';
  static override examples = ['<%= config.bin %> db reinit n3 pg'];
  static override args = {
    node: Args.string({ description: 'Node of the replica', required: true }),
    id: DATABASE_ARGUMENT,
  };
  static override flags = { ...databaseFlags('1h'), accept: acceptFlag() };

  override async run(): Promise<{ node: string }> {
    const { args, flags } = await this.parse(DbReinit);
    const { node } = args;
    await this.withDatabase(
      flags,
      { name: 'the rebuild of a replica', id: args.id, node },
      async (procedure) => {
        const state = await procedure.require((now) => {
          if (now.primary === node) throw procedure.refusal(`${node} is the primary; switch over first`);
          const hasFailed = now.failuresOn(node).length > 0;
          const [obstacle] = rehearse(now.reports).toRebuild(node);
          return (
            now.nodeProblem(node) ??
            (obstacle && obstacleText(obstacle)) ??
            (hasFailed || now.nodes.includes(node) ? undefined : `it is not running on ${node}`)
          );
        });
        await procedure.requireConsent(state, { absent: [node] });
        if (flags['dry-run']) return this.printLines(`would copy the data of ${state.primary} to ${node}`);
        await reinitReplica(procedure, state, node);
      },
    );
    return { node };
  }
}
