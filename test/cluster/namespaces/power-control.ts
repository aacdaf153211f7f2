import { rmSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { pause } from './run-command.ts';

/** One order the power control has carried out. */
export interface PowerOrder {
  readonly action: string;
  readonly machine: string;
  /** Epoch milliseconds at which it was done. */
  readonly atMs: number;
}

/** Power control of the machine room: what fence_rack talks to. */
export class PowerControl {
  readonly orders: PowerOrder[] = [];
  /** From an order to its effect. Milliseconds. */
  delayMs = 0;
  /** It has no power itself: nothing answers, and nothing is done. */
  dead = false;
  /** Machines that stay off after a reset. */
  readonly keepsOff = new Set<string>();
  /** Orders taken and not yet carried out: whoever gave one may have ended meanwhile, or changed its mind. */
  pending = 0;
  readonly #server: Server;

  constructor(carryOut: (action: 'off' | 'on' | 'reboot', machine: string) => Promise<void>) {
    this.#server = createServer((socket) => {
      socket.on('error', () => undefined);
      socket.once('data', (data) => {
        const [action = '', machine = ''] = data.toString().trim().split(' ');
        this.#obey(action, machine, carryOut).then(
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

  async #obey(
    action: string,
    machine: string,
    carryOut: (action: 'off' | 'on' | 'reboot', machine: string) => Promise<void>,
  ): Promise<string> {
    if (this.dead) return 'no answer';
    if (action === 'monitor' || action === 'list' || action === 'status') return 'ok';
    if (action !== 'off' && action !== 'on' && action !== 'reboot') return `unknown action ${action}`;
    this.pending += 1;
    try {
      await pause(this.delayMs);
      if (this.dead) return 'no answer';
      await carryOut(action, machine);
      this.orders.push({ action, machine, atMs: Date.now() });
      return 'ok';
    } finally {
      this.pending -= 1;
    }
  }
}
