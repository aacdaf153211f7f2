import { spawnSync } from 'node:child_process';
import { clusterTimeMs, type EditResult } from '@holdfast/admin';
import { DEFAULT_SOCKET } from '@holdfast/client';
import { setClusterMaintenance } from '@holdfast/formats';
import { HoldfastError, isTrue } from '@holdfast/model';
import { Args } from '@oclif/core';
import { forText, MAINTENANCE_FLAGS, maintenanceEnd } from '../command/duration-flag.ts';
import { EditCommand } from '../command/edit-command.ts';
import { pacemakerProgram } from '../import/pacemaker-program.ts';

export class Maintenance extends EditCommand {
  static override summary = 'Turn cluster maintenance mode on or off.';
  static override description =
    'In maintenance mode, the cluster does not start, stop or monitor any resource.';
  static override examples = [
    '<%= config.bin %> maintenance on --for 2h',
    '<%= config.bin %> maintenance off',
  ];
  static override flags = MAINTENANCE_FLAGS;
  static override args = {
    state: Args.string({
      description: 'Whether to turn maintenance mode on or off',
      options: ['on', 'off'],
      required: true,
    }),
  };

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(Maintenance);
    const on = args.state === 'on';
    const until = maintenanceEnd(flags.for, on, await clusterTimeMs(this.client(flags)));
    const ends = !on || until !== undefined;
    // Only the installed daemon can share services with Pacemaker. Any other socket is a development daemon's.
    const isInstalled = !this.fileOf(flags) && this.client(flags).socketPath === DEFAULT_SOCKET;
    if (ends && isInstalled && !flags.force && !flags['dry-run'] && pacemakerManages())
      throw new HoldfastError('PACEMAKER_MANAGES');
    if (on) await this.guardExpiringTickets(flags, {});
    return this.change(
      flags,
      (draft) => setClusterMaintenance(draft, on, until),
      `cluster maintenance mode is ${args.state}${forText(flags.for)}`,
    );
  }
}

const QUERY_TIMEOUT_MS = 10_000;

/** Returns true if Pacemaker is running on this host and is not in maintenance mode. */
function pacemakerManages(): boolean {
  const program = pacemakerProgram('crm_attribute');
  if (program === undefined) return false;
  const { CIB_file: _, CIB_shadow: _shadow, ...env } = process.env;
  const args = ['--query', '--quiet', '--name', 'maintenance-mode', '--default', 'false'];
  const result = spawnSync(program, args, { env, encoding: 'utf8', timeout: QUERY_TIMEOUT_MS });
  return result.status === 0 && !isTrue(result.stdout);
}
