import { rmSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { pause } from '../timing.ts';

/** An action that the fence device has executed. */
export interface PowerAction {
  readonly action: string;
  readonly machine: string;
  /** The completion time. Epoch milliseconds. */
  readonly atMs: number;
}

/** The fence device of the test cluster, which the `fence_rack` agent connects to. */
export class PowerSwitch {
  /** The orders that have cut a host's power. */
  readonly executed: PowerAction[] = [];
  /** Delay between a request and its effect. Milliseconds. */
  delayMs = 0;
  /** If true, the device has failed: it executes nothing, and every request fails. */
  dead = false;
  /** The hosts that stay off after a reset. */
  readonly keepsOff = new Set<string>();
  /** Number of requests accepted but not yet executed. Their sender may have died or given up meanwhile. */
  pending = 0;
  readonly #server: Server;
  readonly #isOn: (machine: string) => boolean;

  constructor(
    execute: (action: 'off' | 'on' | 'reboot', machine: string) => Promise<void>,
    isOn: (machine: string) => boolean,
  ) {
    this.#isOn = isOn;
    this.#server = createServer((socket) => {
      socket.on('error', () => undefined);
      socket.once('data', (data) => {
        const [action = '', machine = ''] = data.toString().trim().split(' ');
        this.#handleRequest(action, machine, execute).then(
          (answer) => socket.end(answer),
          (error) => socket.end(`failed: ${error}`),
        );
      });
    });
  }

  listen(path: string): Promise<void> {
    rmSync(path, { force: true });
    return new Promise((resolve) => this.#server.listen(path, () => resolve()));
  }

  stop(): void {
    this.#server.close();
  }

  async #handleRequest(
    action: string,
    machine: string,
    execute: (action: 'off' | 'on' | 'reboot', machine: string) => Promise<void>,
  ): Promise<string> {
    if (this.dead) return 'no answer';
    if (action === 'monitor' || action === 'list') return 'ok';
    if (action === 'status') return this.#isOn(machine) ? 'ok' : 'off';
    if (action !== 'off' && action !== 'on' && action !== 'reboot') return `unknown action ${action}`;
    this.pending += 1;
    try {
      await pause(this.delayMs);
      if (this.dead) return 'no answer';
      await execute(action, machine);
      if (action !== 'on') this.executed.push({ action, machine, atMs: Date.now() });
      return 'ok';
    } finally {
      this.pending -= 1;
    }
  }
}
