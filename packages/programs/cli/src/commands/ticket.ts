import {
  type DisplayReader,
  fetchConfiguration,
  isTicketReleased,
  releasedResources,
  waitForTicketRelease,
} from '@holdfast/admin';
import type { ControlClient, ResourceReport, StatusReport } from '@holdfast/client';
import { listed, ticketStateText } from '@holdfast/health';
import { EXIT, HoldfastError } from '@holdfast/model';
import { type ToolResult, timeText } from '@holdfast/pacemaker-tools';
import { Args, Flags } from '@oclif/core';
import { typedCommand } from '../command/command-line.ts';
import { waitFlag } from '../command/duration-flag.ts';
import { HoldfastCommand, type WaitFlags } from '../command/holdfast-command.ts';
import { runPacemakerCommand } from '../tool/run-pacemaker-command.ts';

/** How long `revoke`, `delete` and `standby` wait without `--wait`. Milliseconds. */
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
  delete: { granted: false },
  standby: { standby: true },
  activate: { standby: false },
} as const;
type Change = keyof typeof OUTCOMES;

/** The actions whose success is the signal to grant the ticket at another site. */
const RELEASES: readonly string[] = ['revoke', 'delete', 'standby'];

interface AppliedChange {
  readonly ticket: string;
  readonly action: Change;
  readonly before: StatusReport;
  /** The tickets that constraints use. */
  readonly used: readonly string[];
}

export class Ticket extends HoldfastCommand {
  static override summary = 'Grant, revoke or show the tickets of this site.';
  static override description =
    'Resources with an rsc_ticket constraint need their ticket to start or to be promoted. Holdfast cannot check ' +
    'whether another site has the ticket, so "grant", "revoke" and "delete" require --force.\n\n' +
    '"revoke" applies the loss policy of the resources; with loss-policy=freeze they keep running. "standby" stops or ' +
    'demotes them, without fencing or freezing, until "activate". ' +
    'Both wait until the resources that need the ticket, and those that depend on them, are stopped or demoted. ' +
    'If booth manages the ticket, use "booth grant" and "booth revoke" instead. "list" lists all tickets, "show" ' +
    'prints whether a ticket is granted, "time" prints when it was last granted, and "delete" deletes its "granted" ' +
    'attribute, which revokes it and waits as "revoke" does.';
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
    wait: waitFlag('Wait for the resources (default: 1min for revoke, delete and standby)'),
  };

  override async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Ticket);
    const { name: ticket } = args;
    if (args.action === 'list') {
      const { code, stdout, stderr } = await runPacemakerCommand(
        'crm_ticket',
        ['--info'],
        flags,
        undefined,
        this.reader(flags),
      );
      if (code !== 0) {
        this.logToStderr(stderr.trimEnd());
        process.exitCode = code;
        return {
          tickets: [],
          error: new HoldfastError('TICKET_FAILED', { problem: stderr.trim() }).toJSON(),
        };
      }
      this.printLines(stdout === '' ? 'no tickets found' : stdout.trimEnd());
      return { tickets: stdout.split('\n').filter(Boolean) };
    }
    if (ticket === undefined) throw new HoldfastError('USAGE', { problem: 'missing ticket name' });
    const action = args.action as keyof typeof ACTIONS;
    const force = flags.force ? ['--force'] : [];
    const words = [...force, '--ticket', ticket, ...ACTIONS[action]];
    const runTool = (reader?: DisplayReader) =>
      runPacemakerCommand('crm_ticket', words, flags, typedCommand(), reader);
    if (action !== 'show' && action !== 'time') {
      const error = await this.#change(flags, ticket, action, () => runTool());
      if (!error) return { ticket };
      this.logToStderr(`error: ${error.message}`);
      process.exitCode = EXIT.error;
      return { ticket, error: error.toJSON() };
    }
    const { code, stdout, stderr } = await runTool(this.reader(flags));
    const value = stdout.trim();
    if (code !== 0 && code !== EXIT.noSuchObject)
      throw new HoldfastError('TICKET_FAILED', { problem: stderr.trim() });
    if (code !== 0)
      throw new HoldfastError('NO_SUCH_OBJECT', {
        kind: `attribute ${action === 'time' ? 'last-granted' : 'granted'} of ticket`,
        id: ticket,
      });
    if (action === 'time') this.printLines(`ticket ${ticket} last time granted on ${timeText(value)}`);
    else this.printLines(`ticket ${ticket} is ${value === 'true' ? 'granted' : 'revoked'}`);
    return { ticket, value };
  }

  /** Makes a change and reports its outcome. Returns the failures that exit with 1, like those of `crm_ticket`. */
  async #change(
    flags: WaitFlags,
    ticket: string,
    action: Change,
    runTool: () => Promise<ToolResult>,
  ): Promise<HoldfastError | undefined> {
    let applied: AppliedChange | undefined;
    if (!this.fileOf(flags)) {
      const client = this.client(flags);
      // This read waits for the end of an election, which `crm_ticket` does not.
      const used = await usedTickets(client);
      if (used instanceof HoldfastError) return used;
      applied = { ticket, action, used, before: await client.status() };
      this.#checkName(applied);
    }
    const { code, stdout, stderr } = await runTool();
    if (stdout !== '') this.printLines(stdout.trim());
    if (code !== 0) return new HoldfastError('TICKET_FAILED', { problem: stderr.trim() });
    if (stderr !== '') this.logToStderr(stderr.trimEnd());
    if (!applied) return undefined;
    await this.#report(flags, applied);
    return this.#checkUse(applied);
  }

  /**
   * Catches a mistyped name. Nothing would stop, and the success would be taken as the signal to grant the ticket at
   * the other site. @throws HoldfastError NO_SUCH_OBJECT
   */
  #checkName({ ticket, action, before: { tickets = [] } }: AppliedChange): void {
    if (tickets.length === 0 || tickets.some(({ id }) => id === ticket)) return;
    if (RELEASES.includes(action)) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'ticket', id: ticket });
  }

  /** Catches a mistyped name that the site knows from an earlier grant. The change stands, so that it can undo that. */
  #checkUse({ ticket, action, before, used }: AppliedChange): HoldfastError | undefined {
    if (used.includes(ticket)) return undefined;
    this.logToStderr(`warning: no constraint uses ticket ${ticket}`);
    const held = used.filter((each) => !isTicketReleased(before, each));
    if (held.length === 0 || !RELEASES.includes(action)) return undefined;
    const problem = held.map((each) => `ticket ${each} is not released; do not grant it to another site`);
    return new HoldfastError('TICKET_FAILED', { problem: problem.join('; ') });
  }

  /** Prints the ticket's new state. After a release, waits for its resources and lists them. */
  async #report(flags: WaitFlags, { ticket, action, before, used }: AppliedChange): Promise<void> {
    const known = before.tickets?.find(({ id }) => id === ticket);
    // Unlike the other actions, `delete` does not create a ticket, so the status would never report it.
    if (action === 'delete' && !known && !used.includes(ticket)) return;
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

/** Returns the tickets that constraints use, or the error if no leader responds. */
async function usedTickets(client: ControlClient): Promise<string[] | HoldfastError> {
  try {
    const { constraints } = (await fetchConfiguration(client)).configuration;
    return [...new Set(constraints.flatMap((each) => (each.kind === 'ticket' ? each.ticket : [])))];
  } catch (error) {
    if (error instanceof HoldfastError && ['NO_LEADER', 'TIMEOUT'].includes(error.code)) return error;
    throw error;
  }
}
