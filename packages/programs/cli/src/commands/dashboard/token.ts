import { restrictStandardOutput } from '@holdfast/admin';
import type { ControlClient, DashboardTokenReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { durationFlagOr } from '../../command/duration-flag.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

const DAY_MS = 86_400_000;
const LIFETIME = { min: 60_000, max: 366 * DAY_MS };

export class DashboardToken extends HoldfastCommand {
  static override summary = 'Create, list or revoke tokens for network access to the dashboard.';
  static override description =
    '"create NAME" creates a token for a user and prints it only once. "list" shows the tokens and their IDs. ' +
    '"revoke ID" revokes a token.';
  static override examples = [
    '<%= config.bin %> dashboard token create alice --role viewer --valid-for 7d',
    '<%= config.bin %> dashboard token list',
    '<%= config.bin %> dashboard token revoke 3f9a01bc',
  ];
  static override args = {
    action: Args.string({
      description: 'Action to perform: create, list or revoke',
      options: ['create', 'list', 'revoke'],
      required: true,
    }),
    subject: Args.string({ description: 'User name for create, or token ID for revoke' }),
  };
  static override flags = {
    role: Flags.string({
      helpValue: 'ROLE',
      description:
        'Role of the user: operator (full access), viewer (read-only) or a role defined with "configure role"; can ' +
        'be repeated (default: the permissions of acl_target NAME)',
      multiple: true,
    }),
    'valid-for': durationFlagOr('30d', 'Lifetime of the token, such as 12h or 7d', {
      ...LIFETIME,
      unit: 'min',
    }),
  };

  protected override readonly keepsJsonList = true;

  override async run(): Promise<unknown> {
    const { args, flags } = await this.parse(DashboardToken);
    const { action, subject } = args;
    const client = this.client(flags);
    if (action === 'list') {
      const tokens = await client.dashboardTokens();
      await this.reader(flags).checkAge();
      this.printLines(...(tokens.length === 0 ? ['no dashboard tokens exist'] : tokens.map(lineOf)));
      return tokens;
    }
    if (subject === undefined) {
      const missing = action === 'create' ? 'user name' : 'token ID (see: holdfast dashboard token list)';
      throw new HoldfastError('USAGE', { problem: `missing ${missing}` });
    }
    if (action === 'revoke') {
      await client.revokeDashboardToken(subject);
      this.printLines(`revoked token ${subject}`);
      return { revoked: subject };
    }
    const made = await client.addDashboardToken({
      name: subject,
      roles: flags.role ?? [],
      validMs: flags['valid-for'],
    });
    restrictStandardOutput();
    this.printLines(made.token);
    this.logToStderr(
      `token for ${subject}, valid until ${dayOf(made.expiresAtMs)}; to revoke it: ${this.#revokeCommand(made.id)}`,
    );
    this.logToStderr(await describeDashboardUrls(client));
    return made;
  }

  #revokeCommand(id: string): string {
    return `${this.config.bin} dashboard token revoke ${id}`;
  }
}

async function describeDashboardUrls(client: ControlClient): Promise<string> {
  const { machines } = await client.machines([]);
  const urls = machines.flatMap(({ dashboard }) =>
    dashboard === undefined ? [] : [`https://${dashboard}/`],
  );
  return urls.length > 0
    ? `sign in at ${urls.join(' ')}`
    : 'no node serves the dashboard on the network yet: set "dashboard" in the node settings';
}

function lineOf({ id, name, roles, expiresAtMs, madeBy }: DashboardTokenReport): string {
  const rights = roles.length > 0 ? roles.join(', ') : `as acl_target ${name}`;
  const isExpired = expiresAtMs < Date.now();
  const expiry = `${isExpired ? 'expired' : 'expires'} ${dayOf(expiresAtMs)}`;
  return `${id}  ${name}  ${rights}  ${expiry}  created by ${madeBy}`;
}

function dayOf(atMs: number): string {
  return new Date(atMs).toISOString().slice(0, 10);
}
