import { auditText } from '@holdfast/admin';
import type { AuditRecord } from '@holdfast/client';
import { Flags } from '@oclif/core';
import { HoldfastCommand } from '../command/holdfast-command.ts';

export class Audit extends HoldfastCommand {
  static override summary = 'Show the audit log of configuration changes and actions on nodes.';
  static override description =
    'Users are identified by the kernel. Every node keeps the latest 1000 entries.';
  static override examples = ['<%= config.bin %> audit', '<%= config.bin %> audit --last 5 --json'];
  static override flags = {
    last: Flags.integer({
      helpValue: 'COUNT',
      description: 'Show only this many of the latest entries',
      min: 1,
    }),
  };

  protected override readonly keepsJsonList = true;

  override async run(): Promise<readonly AuditRecord[]> {
    const { flags } = await this.parse(Audit);
    const records = await this.client(flags).audit();
    await this.reader(flags).checkAge();
    const wanted = flags.last === undefined ? records : records.slice(-flags.last);
    for (const record of wanted) this.printLines(...describe(record));
    return wanted;
  }
}

function describe(record: AuditRecord): string[] {
  const time = new Date(record.atMs).toISOString().replace('T', ' ').slice(0, 19);
  return [`${time}  ${auditText(record)}`, ...(record.difference ?? []).map((line) => `    ${line}`)];
}
