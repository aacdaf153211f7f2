import {
  drillNodeOf,
  fetchConfiguration,
  instancesOf,
  planChange,
  reportsOf,
  withoutNode,
} from '@holdfast/admin';
import type { ControlClient, DrillAnswer, DrillReport, ResourceReport } from '@holdfast/client';
import { banNode, ConfigurationDraft } from '@holdfast/formats';
import { type Configuration, changeToJson, diffConfigurations, EXIT, HoldfastError } from '@holdfast/model';
import { DRILL_KINDS } from '@holdfast/protocol';
import { previewLines, type TransitionPreview } from '@holdfast/what-if';
import { Args, Flags } from '@oclif/core';
import { acceptFlag } from '../../command/accept-flag.ts';
import { consentFor } from '../../command/confirmation.ts';
import { PreviewableCommand } from '../../command/previewable-command.ts';
import { clockText, reportLines } from '../../drill/drill-reports.ts';
import { followDrill } from '../../drill/follow-drill.ts';

export class Drill extends PreviewableCommand {
  static override summary =
    'Run a failover test: disrupt a resource, measure the outage and restore the previous state.';
  static override description =
    'The drill is refused unless the forecast shows that every affected resource will recover. Another node checks ' +
    'the resource ten times a second, using --address, --url or --command, or by default the monitor of the ' +
    'resource.\n\n' +
    'Ctrl-C stops the drill and restores the previous state. If the node that runs the drill is lost, the cluster ' +
    'undoes the drill. Exits with 1 if the result differs from the forecast.';
  static override examples = [
    '<%= config.bin %> drill web --address 10.0.0.20:80',
    '<%= config.bin %> drill db --kind node --address 10.0.0.30:5432 --yes',
    '<%= config.bin %> drill web --url http://10.0.0.20/health --when "first Sun 03:00" --zone Europe/Berlin',
  ];
  static override args = { resource: Args.string({ description: 'Resource to test', required: true }) };
  static override flags = {
    kind: Flags.string({
      description:
        'Disruption: move (move the resource to another node and back), kill (kill its processes, as in a crash) or ' +
        'node (reset its node through the fence device)',
      options: [...DRILL_KINDS],
      default: 'move',
    }),
    address: Flags.string({
      helpValue: 'HOST:PORT',
      description: 'Check that this HOST:PORT accepts connections',
      exclusive: ['url', 'command'],
    }),
    url: Flags.string({
      helpValue: 'URL',
      description: 'Check that this HTTP or HTTPS URL responds with a status below 500',
      exclusive: ['address', 'command'],
    }),
    command: Flags.string({
      helpValue: 'COMMAND',
      description:
        'Check that this shell command exits with 0 within a second; it runs as root on another node',
      exclusive: ['address', 'url'],
    }),
    accept: acceptFlag(),
    when: Flags.string({
      helpValue: 'SCHEDULE',
      description:
        'Schedule the drill: "first Sun 03:00" (monthly), "Sun 03:00" (weekly), "daily 03:00", "2026-12-24 03:00" ' +
        '(once) or five cron fields',
    }),
    zone: Flags.string({
      helpValue: 'ZONE',
      description: 'Time zone for --when, such as Europe/Berlin',
      dependsOn: ['when'],
    }),
  };

  override async run(): Promise<DrillReport | DrillAnswer | undefined> {
    const { args, flags } = await this.parse(Drill);
    const { resource } = args;
    const client = this.client(flags);
    const kind = DRILL_KINDS.find((each) => each === flags.kind) ?? 'move';
    // The daemon checks again when the drill begins, but only with the agents' last reports.
    const status = flags.when === undefined ? await client.status() : undefined;
    if (status) {
      const reports = reportsOf(status, resource);
      const node = drillNodeOf(reports);
      // A killed resource may restart in place, but a primary loses its local data either way.
      const isPromoted = reports.flatMap(instancesOf).some(({ role }) => role === 'Promoted');
      if (node !== undefined && (kind !== 'kill' || isPromoted))
        await this.checkCosts(flags, status, (now) =>
          kind === 'node'
            ? withoutNode(now, node)
            : { ...now, configuration: withBan(now.configuration, reports, node) },
        );
    }
    if (kind === 'node' && status) {
      const currentNode = async () => drillNodeOf(reportsOf(await client.status(), resource));
      const node = drillNodeOf(reportsOf(status, resource));
      if (node === undefined) refuse(`${resource} is not running`);
      const reset = { kind: 'fence', subject: node, to: 'reboot', hurts: true } as const;
      const confirmFlags = { ...flags, ask: true };
      if (!(await this.previewOrConfirm(confirmFlags, (now) => withoutNode(now, node), [reset])))
        return undefined;
      // The daemon resets the node that runs the resource now, and the prompt may have been open for long.
      if ((await currentNode()) !== node) refuse(`${resource} has left ${node} since the confirmation`);
    }
    if (flags['dry-run']) {
      const plan = kind === 'move' && flags.when === undefined ? await planMove(client, resource) : undefined;
      this.printLines('dry run: nothing was changed');
      this.printPreview(plan);
      return undefined;
    }
    // The daemon refuses any drill that leaves a resource stopped, but a kill fences the node under `on-fail=fence`.
    if (kind === 'kill' || (kind === 'node' && flags.when !== undefined))
      await consentFor(flags)?.(undefined);
    const command = flags.command === undefined ? undefined : `command: ${flags.command}`;
    const answer = await client.drill({
      resource,
      kind,
      probe: flags.address ?? flags.url ?? command ?? 'monitor',
      ...(flags.accept && { accept: flags.accept }),
      ...(flags.when === undefined ? {} : { when: flags.when }),
      ...(flags.zone === undefined ? {} : { zone: flags.zone }),
    });
    if ('planned' in answer) {
      const { name, zone, when, nextMs } = answer.planned;
      this.printLines(`scheduled ${name}: ${when} (${zone}), next run ${clockText(nextMs)} local time`);
      return answer;
    }
    this.printLines(
      'forecast:',
      ...answer.forecast.map((line) => `  ${line}`),
      `checking availability from ${answer.runner}`,
    );
    const report = await followDrill(client, answer.id, {
      onPhase: (phase) => this.printLines(`  ${phase}`),
      onStop: () =>
        this.logToStderr(
          'stopping the drill and restoring the previous state; press Ctrl-C again to leave this to the cluster',
        ),
    });
    this.printLines(...reportLines(report));
    if (report.outcome !== 'done' || report.differences.length > 0) process.exitCode = EXIT.error;
    return report;
  }
}

/** Previews the ban with which a move drill begins. @throws HoldfastError DRILL_REFUSED */
async function planMove(client: ControlClient, resource: string): Promise<TransitionPreview | undefined> {
  const reports = reportsOf(await client.status(), resource);
  const node = drillNodeOf(reports);
  if (node === undefined) refuse(`${resource} is not running`);
  const { configuration } = await fetchConfiguration(client);
  const plan = await planChange(
    client,
    changeToJson(diffConfigurations(configuration, withBan(configuration, reports, node))),
  );
  const steps = plan?.steps.filter(({ hurts }) => hurts) ?? [];
  if (steps.length > 0) refuse(`some resources would not recover: ${previewLines({ steps }).join('; ')}`);
  return plan;
}

/** Returns the configuration in which a resource, or its promoted role, must leave a node. */
function withBan(
  configuration: Configuration,
  reports: readonly ResourceReport[],
  node: string,
): Configuration {
  const isPromoted = reports.flatMap(instancesOf).some(({ role }) => role === 'Promoted');
  const [top = ''] = reports.flatMap(({ id, parents }) => [...parents, id]);
  const draft = new ConfigurationDraft(configuration);
  banNode(draft, top, { node, ...(isPromoted ? { role: 'Promoted' } : {}) });
  return draft.configuration();
}

function refuse(problem: string): never {
  throw new HoldfastError('DRILL_REFUSED', { problem });
}
