import { nodesOf, withoutNode } from '@holdfast/admin';
import { DRILL_KINDS, type DrillAnswer, type DrillReport } from '@holdfast/client';
import { EXIT, HoldfastError } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { PreviewableCommand } from '../../command/previewable-command.ts';
import { clockText, reportLines } from '../../drill/drill-reports.ts';
import { followDrill } from '../../drill/follow-drill.ts';

/** `holdfast drill RESOURCE`: runs a failover test and compares the result with the forecast. */
export class Drill extends PreviewableCommand {
  static override summary =
    'Disturb a service on purpose, measure how long it does not answer, put everything back.';
  static override description =
    'Refused unless the forecast says that all comes back. Another member asks the service ten times a second, by its own ' +
    'monitor unless you say what a client would do. Ctrl-C ends the drill and puts everything back; so does the cluster when ' +
    'the member that carries it out is lost. Exits with 1 when something differed from the forecast.';
  static override examples = [
    '<%= config.bin %> drill web --address 10.0.0.20:80',
    '<%= config.bin %> drill db --kind node --address 10.0.0.30:5432 --yes',
    '<%= config.bin %> drill web --url http://10.0.0.20/health --when "first Sun 03:00" --zone Europe/Berlin',
  ];
  static override args = { resource: Args.string({ description: 'the service', required: true }) };
  static override flags = {
    kind: Flags.string({
      description:
        'move: to another node; kill: its processes crash; node: its machine is reset by the fence device',
      options: [...DRILL_KINDS],
      default: 'move',
    }),
    address: Flags.string({ description: 'HOST:PORT that takes connections', exclusive: ['url', 'command'] }),
    url: Flags.string({
      description: 'http or https address that answers',
      exclusive: ['address', 'command'],
    }),
    command: Flags.string({
      description: 'shell command that ends with 0 within a second; runs as root on another member',
      exclusive: ['address', 'url'],
    }),
    when: Flags.string({
      description: 'by calendar: "first Sun 03:00", "daily 03:00", or five fields of cron',
    }),
    zone: Flags.string({ description: 'time zone of --when, such as Europe/Berlin', dependsOn: ['when'] }),
  };

  override async run(): Promise<DrillReport | DrillAnswer | undefined> {
    const { args, flags } = await this.parse(Drill);
    const { resource } = args;
    const client = this.client(flags);
    const kind = DRILL_KINDS.find((each) => each === flags.kind) ?? 'move';
    if (kind === 'node' && flags.when === undefined) {
      const [node] = nodesOf(await client.status(), resource);
      if (node === undefined)
        throw new HoldfastError('DRILL_REFUSED', { problem: `${resource} runs nowhere` });
      const reset = { kind: 'fence', subject: node, to: 'reboot', hurts: true } as const;
      const confirmFlags = { ...flags, ask: true };
      if (!(await this.previewOrConfirm(confirmFlags, (now) => withoutNode(now, node), [reset])))
        return undefined;
    }
    const command = flags.command === undefined ? undefined : `command: ${flags.command}`;
    const answer = await client.drill({
      resource,
      kind,
      probe: flags.address ?? flags.url ?? command ?? 'monitor',
      ...(flags.when === undefined ? {} : { when: flags.when }),
      ...(flags.zone === undefined ? {} : { zone: flags.zone }),
    });
    if ('planned' in answer) {
      const { name, zone, when, nextMs } = answer.planned;
      this.printLines(`${name} runs ${when} (${zone}), next ${clockText(nextMs)} by the clock here`);
      return answer;
    }
    this.printLines(
      'forecast:',
      ...answer.forecast.map((line) => `  ${line}`),
      `watched from ${answer.runner}`,
    );
    const report = await followDrill(client, answer.id, {
      onPhase: (phase) => this.printLines(`  ${phase}`),
      onStop: () =>
        this.logToStderr('ends early, and puts everything back; Ctrl-C again leaves that to the cluster'),
    });
    this.printLines(...reportLines(report));
    if (report.outcome !== 'done' || report.differences.length > 0) process.exitCode = EXIT.error;
    return report;
  }
}
