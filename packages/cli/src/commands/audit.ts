import type { AuditRecord } from '@holdfast/client';
import { Flags } from '@oclif/core';
import { HoldfastCommand } from '../command/holdfast-command.ts';

/** `holdfast audit`: prints the audit log. */
export class Audit extends HoldfastCommand {
  static override summary = 'Show who changed what, and what was done to machines.';
  static override description =
    'Users are those whom the kernel named. Every member has the record, of the last 1000 things that were done.';
  static override examples = ['<%= config.bin %> audit', '<%= config.bin %> audit --last 5 --json'];
  static override flags = {
    last: Flags.integer({ description: 'only that many, the newest', min: 1 }),
  };

  override async run(): Promise<readonly AuditRecord[]> {
    const { flags } = await this.parse(Audit);
    const records = await this.client(flags).audit();
    const wanted = flags.last === undefined ? records : records.slice(-flags.last);
    for (const record of wanted) this.printLines(...describe(record));
    return wanted;
  }
}

function describe({ action, who, reason, atMs, host, difference = [] }: AuditRecord): string[] {
  const time = new Date(atMs).toISOString().replace('T', ' ').slice(0, 19);
  const what = action === 'configure' && reason !== '' ? reason : `${action}${reason && `: ${reason}`}`;
  return [`${time}  ${who}${host ? ` on ${host}` : ''}: ${what}`, ...difference.map((line) => `    ${line}`)];
}
