import {
  fetchConfiguration,
  isTicketReleased,
  releasedResources,
  waitForTicketRelease,
} from '@holdfast/admin';
import { listed, type ResourceReport, type StatusReport, ticketStateText } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { timeText } from '@holdfast/pacemaker-tools';
import { Args, Flags } from '@oclif/core';
import { typedCommand } from '../command/command-line.ts';
import { waitFlag } from '../command/duration-flag.ts';
import { HoldfastCommand, type WaitFlags } from '../command/holdfast-command.ts';
import { runPacemakerCommand } from '../tool/run-pacemaker-command.ts';

/** How long `revoke` and `standby` wait without `--wait`. Milliseconds. */
const RELEASE_MS = 60_000;

/** The `crm_ticket` options for each action. */
const ACTIONS = {
  grant: ['--grant'],
  revoke: ['--revoke'],
  standby: ['--standby'],
  activate: ['--activate'],
  show: ['--get-attr', 'granted'],
  time: ['--get-attr', 'last-granted'],
  delete: ['--delete-attr', 'granted'],
} as const;

/** The actions that start or stop resources, and what each makes of the ticket. */
const OUTCOMES = {
  grant: { granted: true },
  revoke: { granted: false },
  standby: { standby: true },
  activate: { standby: false },
} as const;
type Change = keyof typeof OUTCOMES;

interface AppliedChange {
  readonly ticket: string;
  readonly action: Change;
  readonly before: StatusReport;
}

/** `holdfast ticket list`, `holdfast ticket grant|revoke|standby|activate|show|time|delete NAME`. */
export class Ticket extends HoldfastCommand {
  static override summary = 'Grant, revoke or show the tickets of this site.';
  static override description =
    'Resources with an rsc_ticket constraint need their ticket to start or to be promoted. Holdfast cannot check ' +
    'whether another site has the ticket, so "grant" and "revoke" require --force.\n\n' +
    '"revoke" applies the loss policy of the resources; with loss-policy=freeze they keep running. "standby" stops or ' +
    'demotes them, without fencing or freezing, until "activate". ' +
    'Both wait until the resources that need the ticket, and those that depend on them, are stopped or demoted. ' +
    'If booth manages the ticket, use "booth grant" and "booth revoke" instead. "list" lists all tickets, "show" ' +
    'prints whether a ticket is granted, "time" prints when it was last granted, and "delete" deletes its "granted" ' +
    'attribute.';
  static override examples = ['<%= config.bin %> ticket grant siteA --force'];
  static override args = {
    action: Args.string({
      description: 'Action to perform: list, grant, revoke, standby, activate, show, time or delete',
      required: true,
      options: ['list', ...Object.keys(ACTIONS)],
    }),
    name: Args.string({ description: 'Ticket name; not needed for list' }),
  };
  static override flags = {
    force: Flags.boolean({
      description: 'Confirm the change, which may start or stop resources',
      default: false,
    }),
    wait: waitFlag('Wait for the resources (default: 1min for revoke and standby)'),
  };

  override async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Ticket);
    const { name: ticket } = args;
    if (args.action === 'list') {
      const { code, stdout, stderr } = await runPacemakerCommand('crm_ticket', ['--info'], flags);
      if (code !== 0) {
        this.logToStderr(stderr.trimEnd());
        process.exitCode = code;
      } else this.printLines(stdout === '' ? 'no tickets found' : stdout.trimEnd());
      return { tickets: stdout.split('\n').filter(Boolean) };
    }
    if (ticket === undefined) throw new HoldfastError('USAGE', { problem: 'missing ticket name' });
    const action = args.action as keyof typeof ACTIONS;
    const force = flags.force ? ['--force'] : [];
    const words = [...force, '--ticket', ticket, ...ACTIONS[action]];
    const isLive = action in OUTCOMES && !this.fileOf(flags);
    const before = isLive ? await this.client(flags).status() : undefined;
    if (before) this.#checkName(before, ticket, action);
    const { code, stdout, stderr } = await runPacemakerCommand('crm_ticket', words, flags, typedCommand());
    const value = stdout.trim();
    if (action !== 'show' && action !== 'time') {
      if (stdout !== '') this.printLines(value);
      if (stderr !== '') this.logToStderr(stderr.trimEnd());
      if (code !== 0) process.exitCode = 1;
      else if (before) {
        await this.#report(flags, { ticket, action: action as Change, before });
        await this.#checkUse(flags, { ticket, action: action as Change, before });
      }
      return { ticket };
    }
    if (code !== 0)
      throw new HoldfastError('NO_SUCH_OBJECT', {
        kind: `attribute ${action === 'time' ? 'last-granted' : 'granted'} of ticket`,
        id: ticket,
      });
    if (action === 'time') this.printLines(`ticket ${ticket} last time granted on ${timeText(value)}`);
    else this.printLines(`ticket ${ticket} is ${value === 'true' ? 'granted' : 'revoked'}`);
    return { ticket, value };
  }

  /**
   * Catches a mistyped name. Nothing would stop, and the success would be taken as the signal to grant the ticket at
   * the other site. @throws HoldfastError NO_SUCH_OBJECT
   */
  #checkName({ tickets = [] }: StatusReport, ticket: string, action: keyof typeof ACTIONS): void {
    if (tickets.length === 0 || tickets.some(({ id }) => id === ticket)) return;
    if (action === 'revoke' || action === 'standby')
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'ticket', id: ticket });
  }

  /** Catches a mistyped name that the site knows from an earlier grant. The change stands, so that it can undo that. */
  async #checkUse(flags: WaitFlags, { ticket, action, before }: AppliedChange): Promise<void> {
    const { constraints } = (await fetchConfiguration(this.client(flags))).configuration;
    const used = new Set(constraints.flatMap((each) => (each.kind === 'ticket' ? each.ticket : [])));
    if (used.has(ticket)) return;
    this.logToStderr(`warning: no constraint uses ticket ${ticket}`);
    if (action !== 'revoke' && action !== 'standby') return;
    for (const held of [...used].filter((each) => !isTicketReleased(before, each))) {
      this.logToStderr(`error: ticket ${held} is not released; do not grant it to another site`);
      process.exitCode = 1;
    }
  }

  /** Prints the ticket's new state. After `revoke` and `standby`, waits for its resources and lists them. */
  async #report(flags: WaitFlags, { ticket, action, before }: AppliedChange): Promise<void> {
    const known = before.tickets?.find(({ id }) => id === ticket);
    const { granted = false, standby = false } = { ...known, ...OUTCOMES[action] };
    this.printLines(`ticket ${ticket} is ${ticketStateText({ id: ticket, granted, standby, usedBy: [] })}`);
    if (known?.managedBy === 'booth' && 'granted' in OUTCOMES[action])
      this.logToStderr(
        `warning: booth manages ticket ${ticket}, does not know of this change and may undo it`,
      );
    if (action === 'grant' && known?.expiresAtMs !== undefined)
      this.logToStderr(
        `warning: ticket ${ticket} still expires at ${new Date(known.expiresAtMs).toISOString()}`,
      );
    if (action === 'grant' || action === 'activate') {
      const waits = ({ awaitsTicket, promotionAwaitsTicket }: ResourceReport) =>
        awaitsTicket === ticket || promotionAwaitsTicket === ticket;
      const resources = [...before.resources.filter(waits).map(({ id }) => id), ...(known?.usedBy ?? [])];
      await this.carryOut(flags, async () => undefined, { resources, isReached: (each) => !waits(each) });
      return;
    }
    if (flags.wait === 0) return;
    const after = await waitForTicketRelease(this.client(flags), ticket, flags.wait ?? RELEASE_MS);
    const { stopped, demoted } = releasedResources(before, after, ticket);
    if (stopped.length > 0) this.printLines(`stopped: ${listed(stopped)}`);
    if (demoted.length > 0) this.printLines(`demoted: ${listed(demoted)}`);
    if (stopped.length + demoted.length === 0) this.printLines('no resource that needs the ticket is active');
  }
}
