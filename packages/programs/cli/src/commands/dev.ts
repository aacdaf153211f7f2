import { runDev } from '@holdfast/lab';
import { HoldfastCommand } from '../command/holdfast-command.ts';

export class Dev extends HoldfastCommand {
  static override summary = 'Run a development cluster on this host and inject faults.';
  static override description =
    '"start" (the default) starts the cluster and shows its live status. It resumes the cluster that was stopped in ' +
    'this directory, with its changes. "tour" shows and measures one failover. "status" shows the live status, and ' +
    '"stop" stops the cluster.\n\n' +
    '"kill NODE" kills the daemon of a node. "pause NODE" freezes it until "resume NODE". "cut NODE" disconnects ' +
    'its network until "heal NODE". "fail RESOURCE" kills the processes of a resource.\n\n' +
    'Options: --dir DIR (directory of the cluster), --fresh (start a new cluster), --example NAME (name or ' +
    'directory of an example), --nodes N (number of nodes), --port PORT (HTTP port of the example service).\n\n' +
    'The examples that "holdfast example" lists require root, and run each node in a container with its own IP ' +
    'address. "enter NODE COMMAND" runs a command on such a node, and "enter client COMMAND" runs it outside the ' +
    'cluster, as a client. In these clusters, "kill" powers the node off, "cut" also disconnects it from the fence ' +
    'device, and "pause", "resume" and "fail" are not available.';
  static override examples = [
    '<%= config.bin %> dev',
    '<%= config.bin %> dev kill n1',
    '<%= config.bin %> dev --example hot-standby',
    '<%= config.bin %> dev enter n1 holdfast status',
  ];
  static override enableJsonFlag = false;
  static override strict = false;
  static override usage =
    'dev [start|tour|status|stop|kill|pause|resume|cut|heal|fail|enter] [NODE|RESOURCE]';

  override async run(): Promise<void> {
    // A help flag after `enter` belongs to the command that runs on the node.
    const enter = this.argv.indexOf('enter');
    const own = enter < 0 ? this.argv : this.argv.slice(0, enter);
    if (own.some((word) => ['--help', '-h', 'help'].includes(word)))
      return void (await this.config.runCommand('help', ['dev']));
    process.exitCode = await runDev(this.argv, (line) => this.printLines(line));
  }
}
