import { runDev } from '@holdfast/lab';
import { HoldfastCommand } from '../command/holdfast-command.ts';

/** `holdfast dev`: runs a development cluster of real daemons on this host. */
export class Dev extends HoldfastCommand {
  static override summary = 'Boot a cluster of real daemons on this machine, break it, and watch.';
  static override description =
    'start (default), tour, status, stop; kill, pause, resume, cut, heal NODE; fail RESOURCE. ' +
    'start takes up the cluster that was stopped in this folder, with its changes. Options: --dir DIR, --fresh (a new ' +
    'cluster), --example NAME (or its folder), --nodes N, --port PORT. The designs that "holdfast example" lists run as ' +
    'root, on machines with addresses of their own; enter PLACE COMMAND runs something on one of them, or with the ' +
    'place "client" outside.';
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
