import type { ControlClient, PageTokenReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

const DAY_MS = 86_400_000;

/** `holdfast dashboard token create|list|revoke`. */
export class DashboardToken extends HoldfastCommand {
  static override summary = 'Let people use the page over the network, and take that back.';
  static override description =
    'create NAME prints a token, which nobody can be shown again; list; revoke ID. A role is "operator" (everything), ' +
    '"viewer" (sees everything, changes nothing) or one of the configuration ("configure role"). Without one the rights ' +
    'are those of acl_target NAME.';
  static override examples = [
    '<%= config.bin %> dashboard token create alice --role viewer --days 7',
    '<%= config.bin %> dashboard token list',
    '<%= config.bin %> dashboard token revoke 3f9a01bc',
  ];
  static override args = {
    action: Args.string({
      description: 'create, list or revoke',
      options: ['create', 'list', 'revoke'],
      required: true,
    }),
    subject: Args.string({ description: 'create: the name of the person; revoke: the ID of the token' }),
  };
  static override flags = {
    role: Flags.string({
      description: 'rights of the person; may be given again',
      multiple: true,
    }),
    days: Flags.integer({ description: 'days until it ends', default: 30, min: 1, max: 366 }),
  };

  override async run(): Promise<unknown> {
    const { args, flags } = await this.parse(DashboardToken);
    const { action, subject } = args;
    const client = this.client(flags);
    if (action === 'list') {
      const tokens = await client.pageTokens();
      this.printLines(...(tokens.length === 0 ? ['nobody has a token'] : tokens.map(lineOf)));
      return tokens;
    }
    if (subject === undefined) {
      const missing = action === 'create' ? 'the name of the person' : 'the ID of the token (see: list)';
      throw new HoldfastError('USAGE', { problem: `${missing} is missing` });
    }
    if (action === 'revoke') {
      await client.revokePageToken(subject);
      this.printLines(`${subject} opens nothing any more`);
      return { revoked: subject };
    }
    const made = await client.addPageToken({
      name: subject,
      roles: flags.role ?? [],
      validMs: flags.days * DAY_MS,
    });
    this.printLines(made.token);
    this.logToStderr(
      `for ${subject}, until ${dayOf(made.expiresAtMs)}; to take it back: ${this.#revokeCommand(made.id)}`,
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
    ? `to be used at ${urls.join(' ')}`
    : 'no member serves the page on the network yet: that takes "dashboard" in its local configuration';
}

function lineOf({ id, name, roles, expiresAtMs, madeBy }: PageTokenReport): string {
  const rights = roles.length > 0 ? roles.join(', ') : `as acl_target ${name}`;
  const isExpired = expiresAtMs < Date.now();
  return `${id}  ${name}  ${rights}  ${isExpired ? 'ended' : 'until'} ${dayOf(expiresAtMs)}  made by ${madeBy}`;
}

function dayOf(atMs: number): string {
  return new Date(atMs).toISOString().slice(0, 10);
}
