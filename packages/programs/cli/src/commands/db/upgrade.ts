import {
  applyUpgrade,
  checkNodes,
  type DatabaseProcedure,
  describeStep,
  finishUpgrade,
  isUpgradeUnderWay,
  planMinorUpgrade,
  planUpgrade,
  runMinorUpgrade,
} from '@holdfast/admin';
import { formatAge } from '@holdfast/model';
import type { NodeVersions } from '@holdfast/replication';
import { Flags } from '@oclif/core';
import { acceptFlag } from '../../command/accept-flag.ts';
import {
  DATABASE_ARGUMENT,
  DatabaseCommand,
  databaseFlags,
  plainPathFlag,
} from '../../command/database-command.ts';

interface UpgradeResult {
  primary?: string | undefined;
  /** The expected pause of a major upgrade. */
  pauseMs?: number;
}

interface UpgradeFlags {
  readonly 'dry-run': boolean;
  readonly directory?: string | undefined;
  readonly bindir?: string | undefined;
}

export class DbUpgrade extends DatabaseCommand {
  static override summary = 'Move a PostgreSQL database to the minor or major version that is installed.';
  static override description =
    'Without --to, the servers restart on their new minor version, with one switchover. With --to, the command ' +
    'checks every node, runs pg_upgrade on a copy of the data, and builds new replicas. The old data is kept, and ' +
    'is the database again after a failure before the new primary has started. After an interruption, run the same ' +
    'command again.';
  static override examples = [
    '<%= config.bin %> db upgrade',
    '<%= config.bin %> db upgrade --to 17 --dry-run',
    '<%= config.bin %> db upgrade --to 17',
  ];
  static override args = { id: DATABASE_ARGUMENT };
  static override flags = {
    to: Flags.integer({ description: 'New major version', helpValue: 'VERSION', min: 1 }),
    directory: plainPathFlag(
      'Data directory of the new version (default: the present one, with the new version number)',
      ['to'],
    ),
    bindir: plainPathFlag('Programs of the new version (default: those of its package)', ['to']),
    ...databaseFlags('1h'),
    accept: acceptFlag(),
  };

  override async run(): Promise<UpgradeResult> {
    const { args, flags } = await this.parse(DbUpgrade);
    let result: UpgradeResult = {};
    await this.withDatabase(
      flags,
      { name: 'the upgrade', id: args.id, isPostgresOnly: true },
      async (procedure) => {
        await procedure.awaitTurn();
        result = await (flags.to === undefined
          ? this.#minor(procedure, flags)
          : this.#major(procedure, String(flags.to), flags));
      },
    );
    return result;
  }

  async #minor(procedure: DatabaseProcedure, flags: UpgradeFlags): Promise<UpgradeResult> {
    const plan = await planMinorUpgrade(procedure);
    if (plan.steps.length > 0 && !this.announce(plan.steps.map(describeStep), flags)) return {};
    const primary = await runMinorUpgrade(procedure, plan);
    const own = plan.versions;
    this.printLines(`${procedure.id} runs the installed version ${own.installed}`);
    if (Number(own.newest) > Number(own.present))
      this.printLines(
        `version ${own.newest} is installed too: holdfast db upgrade ${procedure.id} --to ${own.newest}`,
      );
    return { primary };
  }

  async #major(procedure: DatabaseProcedure, series: string, flags: UpgradeFlags): Promise<UpgradeResult> {
    const result: UpgradeResult = {};
    const present = isUpgradeUnderWay(await procedure.read()) ? series : await this.#presentSeries(procedure);
    if (Number(series) < Number(present))
      throw procedure.refusal(`it runs version ${present}, which is newer`);
    if (present === series) {
      if (!this.announce([`complete the upgrade to version ${series}`], flags)) return result;
    } else {
      const plan = await planUpgrade(procedure, { series, directory: flags.directory, bindir: flags.bindir });
      result.pauseMs = plan.pauseMs;
      this.printLines(`all checks have passed; writes should pause for about ${formatAge(plan.pauseMs)}`);
      if (!this.announce(plan.steps, flags)) return result;
      await applyUpgrade(procedure, plan);
    }
    const { primary } = await finishUpgrade(procedure);
    const running = await this.#presentSeries(procedure);
    if (running !== series)
      throw procedure.failure('the upgrade', `an interrupted upgrade has led to version ${running}`);
    this.printLines(`${procedure.id} runs version ${series}, and its primary is on ${primary}`);
    return { ...result, primary };
  }

  async #presentSeries(procedure: DatabaseProcedure): Promise<string | undefined> {
    const { primary = '' } = await procedure.require(() => undefined);
    return (await checkNodes<NodeVersions>(procedure, [primary], 'versions')).get(primary)?.present;
  }
}
