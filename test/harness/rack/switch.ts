import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { VirtualSwitch as Networks } from '../../../packages/programs/lab/src/machines/virtual-switch.ts';
import { follow, spawnInteractive } from '../run-command.ts';
import { until } from '../timing.ts';

export {
  addressOf,
  CLIENT_ADDRESS,
  NETWORKS,
  type Network,
} from '../../../packages/programs/lab/src/machines/virtual-switch.ts';

/** The network between the hosts of a test, in a namespace that a dedicated process keeps alive. */
export class Switch extends Networks {
  #holder: ChildProcess | undefined;

  async start(readyFile: string): Promise<void> {
    rmSync(readyFile, { force: true });
    this.#holder = spawn('unshare', ['-n', 'sh', '-c', 'touch "$0"; exec sleep 100000', readyFile], {
      stdio: 'ignore',
    });
    await until('the switch', 30_000, () => existsSync(readyFile));
    await this.createBridges();
  }

  stop(): void {
    this.#holder?.kill('SIGKILL');
  }

  /** Starts a program in the client's namespace with pipes to its stdin and stdout. */
  spawnInteractive(command: string, ...args: string[]): ChildProcess {
    const [program = '', ...words] = [...this.enter(), command, ...args];
    return spawnInteractive(program, words);
  }

  /** Starts a program in the client's namespace and calls `onLine` for each line of its output. */
  followClient(command: string, args: readonly string[], onLine: (line: string) => void): ChildProcess {
    const [program = '', ...words] = [...this.enter(), command, ...args];
    return follow(program, words, onLine);
  }

  protected override enter(): readonly string[] {
    return ['nsenter', '-t', String(this.#holder?.pid), '-n'];
  }
}
