import { hostname } from 'node:os';
import { spawnDashboard } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { Flags } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast dashboard`: serves the dashboard on loopback with this user's permissions. */
export class Dashboard extends HoldfastCommand {
  static override summary = 'Serve the web dashboard on this host.';
  static override description =
    'Serves the dashboard on the loopback interface, with your permissions, until you press Ctrl-C. Each URL can be ' +
    'opened once; the command then prints the next one. To connect from another host, set --port and forward it ' +
    'with ssh -L PORT:127.0.0.1:PORT.';
  static override examples = ['<%= config.bin %> dashboard', '<%= config.bin %> dashboard --port 7430'];
  static override enableJsonFlag = false;
  static override flags = {
    port: Flags.integer({
      helpValue: 'PORT',
      description: 'Port to listen on; 0 selects any free port',
      min: 0,
      max: 65_535,
      default: 0,
    }),
  };

  override async run(): Promise<void> {
    const { flags } = await this.parse(Dashboard);
    if (this.fileOf(flags) !== undefined)
      throw new HoldfastError('USAGE', {
        problem: 'the dashboard requires a running cluster and cannot show a file',
      });
    const { socketPath } = this.client(flags);
    let opened = 0;
    const server = spawnDashboard({
      sockets: [socketPath],
      port: flags.port,
      onAddress: (address) => {
        opened += 1;
        if (opened === 1) this.#printFirstUrl(address);
        else this.printLines(`Dashboard opened. URL for another window: ${address}`);
      },
    });
    const code = await new Promise<number | null>((resolve) => server.once('exit', resolve));
    process.exitCode = code ?? 0;
  }

  #printFirstUrl(address: string): void {
    this.printLines(`Dashboard: ${address}`);
    const { port } = new URL(address);
    if (process.env.SSH_CONNECTION)
      this.printLines(
        `First run this on your workstation: ssh -N -L ${port}:127.0.0.1:${port} ${hostname()}`,
      );
    this.printLines('Press Ctrl-C to stop.');
  }
}
