import { hostname } from 'node:os';
import { spawnDashboard } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { Flags } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast dashboard`: serves the dashboard on loopback with this user's permissions. */
export class Dashboard extends HoldfastCommand {
  static override summary = 'Show the cluster in a browser: one page, with what each action would lead to.';
  static override description =
    'Serves the page on a port of this machine alone until Ctrl-C, with the rights that you have here. The address opens ' +
    'it once; the next one is printed when it was used. From another machine: ssh -L PORT:127.0.0.1:PORT, with --port.';
  static override examples = ['<%= config.bin %> dashboard', '<%= config.bin %> dashboard --port 7430'];
  static override enableJsonFlag = false;
  static override flags = {
    port: Flags.integer({
      description: 'port to serve it on [any free one]',
      min: 0,
      max: 65_535,
      default: 0,
    }),
  };

  override async run(): Promise<void> {
    const { flags } = await this.parse(Dashboard);
    if (this.fileOf(flags) !== undefined)
      throw new HoldfastError('USAGE', { problem: 'the page shows a running cluster, and no file' });
    const { socketPath } = this.client(flags);
    let opened = 0;
    const server = spawnDashboard({
      sockets: [socketPath],
      port: flags.port,
      onAddress: (address) => {
        opened += 1;
        if (opened === 1) this.#printFirstUrl(address);
        else this.printLines(`It was opened. For another window: ${address}`);
      },
    });
    const code = await new Promise<number | null>((resolve) => server.once('exit', resolve));
    process.exitCode = code ?? 0;
  }

  #printFirstUrl(address: string): void {
    this.printLines(`The page: ${address}`);
    const { port } = new URL(address);
    if (process.env.SSH_CONNECTION)
      this.printLines(`On your own machine, first: ssh -N -L ${port}:127.0.0.1:${port} ${hostname()}`);
    this.printLines('Ctrl-C ends it.');
  }
}
