/// <reference lib="esnext.temporal" />

import { applyRestore, clusterTimeMs, finishRestore, prepareRestore } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { Flags } from '@oclif/core';
import { isTerminal } from '../../command/confirmation.ts';
import {
  DATABASE_ARGUMENT,
  DatabaseCommand,
  databaseFlags,
  plainPathFlag,
  YES_FLAG,
} from '../../command/database-command.ts';

const LATEST = 'latest';
/** A time without a zone, or relative to now, could mean another moment when the command is repeated elsewhere. */
const TIME = /^(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d)(:\d\d(?:\.\d{1,6})?)? ?(Z|UTC|[+-]\d\d(?::?\d\d)?)$/;

export class DbRestore extends DatabaseCommand {
  static override summary = 'Restore a PostgreSQL database to a point in time, or from a data directory.';
  static override description =
    'The command first recovers the data beside the running database, and says what the restore gives up. Only then ' +
    'does it stop the primary. Every node keeps its present data as DIRECTORY.aside-TIME. A dry run makes the whole ' +
    'recovery, and deletes its result. After an interruption, run the same command again.';
  static override examples = [
    '<%= config.bin %> db restore --time "2027-01-03 14:30:00+00" --dry-run',
    '<%= config.bin %> db restore --directory /var/lib/postgresql/15/main.aside-20270103T150412',
  ];
  static override args = { id: DATABASE_ARGUMENT };
  static override flags = {
    time: Flags.string({
      description: `Time with its zone, or "${LATEST}" for all that the archive has`,
      helpValue: 'TIME',
    }),
    directory: plainPathFlag('Stopped data directory or base backup on this node, which is copied'),
    ...databaseFlags('1h'),
    yes: YES_FLAG,
  };

  override async run(): Promise<{ primary?: string | undefined; steps?: readonly string[] | undefined }> {
    const { args, flags } = await this.parse(DbRestore);
    const { directory } = flags;
    if ((flags.time === undefined) === (directory === undefined))
      throw new HoldfastError('USAGE', { problem: 'give either --time or --directory' });
    const time = flags.time === undefined || flags.time === LATEST ? undefined : normalizedTime(flags.time);
    const loss = 'it gives up the later commits';
    // A script must not learn this after hours of recovery.
    if (!flags['dry-run'] && !isTerminal()) await this.requireYes(flags, loss);
    let primary: string | undefined;
    let steps: readonly string[] | undefined;
    await this.withDatabase(
      flags,
      { name: 'the restore', id: args.id, isPostgresOnly: true },
      async (procedure) => {
        if (time !== undefined && Date.parse(time) > (await clusterTimeMs(procedure.client)))
          throw procedure.refusal(`${time} lies in the future`);
        const prepared = await prepareRestore(procedure, {
          ...(time && { time }),
          ...(directory && { directory }),
        });
        steps = prepared?.steps ?? [
          'complete the interrupted restore to this target, and keep the commits since then',
        ];
        if (!this.announce(steps, flags)) return;
        if (prepared) {
          await this.requireYes(flags, loss);
          await applyRestore(procedure, prepared);
        }
        const state = await finishRestore(procedure);
        ({ primary } = state);
        this.printLines(`${procedure.id} is restored, and its primary is on ${primary}`);
      },
    );
    return { primary, steps };
  }
}

/** Returns a time in the one form that JavaScript, pgBackRest and PostgreSQL read alike. @throws HoldfastError USAGE */
function normalizedTime(text: string): string {
  const [, day, clock, seconds = ':00', zone = ''] = TIME.exec(text.trim()) ?? [];
  const digits = /^[+-]/.test(zone) ? zone.replace(':', '').padEnd(5, '0') : '+0000';
  try {
    // Temporal, unlike Date, refuses a day that does not exist.
    const instant = Temporal.Instant.from(`${day}T${clock}${seconds}${digits}`);
    return instant.toString().replace('T', ' ').replace('Z', '+00');
  } catch {
    throw new HoldfastError('USAGE', {
      problem: `--time: "${text}" is not a time with its zone, such as "2027-01-03 14:30:00+00"`,
    });
  }
}
