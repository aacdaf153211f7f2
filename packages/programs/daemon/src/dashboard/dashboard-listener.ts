import { type ChildProcess, spawn } from 'node:child_process';
import { createServer, type Server, type Socket } from 'node:net';
import { dropOomProtection, restorePriority } from '@holdfast/executor';
import type { Logger } from '@holdfast/ports';
import { RetryingListener } from '@holdfast/transport/http';
import type { DashboardSettings, LocalConfiguration } from '../configuration/local-configuration.ts';
import { builtProgram } from '../lifecycle/built-program.ts';

export interface DashboardListenerOptions {
  readonly settings: DashboardSettings;
  /** Path of the control socket. */
  readonly socket: string;
  /** The dashboard server program. @default the one in this installation */
  readonly program?: string;
  /** Path of the certificate that this node generates for itself. */
  readonly ownCertificate: string;
  readonly logger: Logger;
}

/** The dashboard server. The relative path is the same from this file and from the daemon's bundle. */
const PROGRAM = builtProgram('dashboard', 'network.mjs');

/** Time allowed for the dashboard server to start and take over a connection. */
const HANDOVER_MS = 20_000;
/** Maximum connections handed over within `HANDOVER_MS`. More are refused, to limit the cost of a flood. */
const MAX_PASSED = 1_000;

/** The dashboard server's message that it is idle, with the total number of connections it has received. */
interface IdleMessage {
  readonly taken: number;
}

/** Creates the dashboard listener, or returns undefined if the local configuration does not enable it. */
export function createDashboardListener(
  { dashboard: settings, socket }: LocalConfiguration,
  ownCertificate: string,
  logger: Logger,
): DashboardListener | undefined {
  return settings ? new DashboardListener({ settings, socket, ownCertificate, logger }) : undefined;
}

/**
 * Listens on the dashboard's address and hands connections to a server process that starts on demand. The daemon thus
 * never reads dashboard traffic, slow or numerous clients cannot delay a heartbeat, and an unused dashboard costs only
 * an open port.
 */
export class DashboardListener {
  readonly #options: DashboardListenerOptions;
  readonly #server: Server;
  readonly #address: RetryingListener;
  #program: ChildProcess | undefined;
  #sent = 0;
  #recentHandovers = 0;

  constructor(options: DashboardListenerOptions) {
    this.#options = options;
    this.#server = createServer({ pauseOnConnect: true }, (socket) => this.#handOver(socket));
    const { logger, settings } = options;
    this.#address = new RetryingListener({
      ...settings.listen,
      server: this.#server,
      subject: 'dashboard',
      logger,
    });
  }

  start(): void {
    this.#address.start();
  }

  stop(): void {
    this.#address.stop();
    this.#program?.kill('SIGKILL');
    this.#server.close();
  }

  #handOver(socket: Socket): void {
    socket.on('error', () => undefined);
    if (this.#recentHandovers >= MAX_PASSED) return void socket.destroy();
    this.#recentHandovers += 1;
    // Close our descriptor in case the dashboard process never received the socket. If it did, it has its own.
    setTimeout(() => {
      this.#recentHandovers -= 1;
      socket.destroy();
    }, HANDOVER_MS).unref();
    try {
      this.#program ??= this.#startProgram();
      this.#sent += 1;
      this.#program.send('connection', socket, {}, (error) => error && socket.destroy());
    } catch (error) {
      // Spawning fails if the host is out of memory or file descriptors, which must not crash the daemon.
      this.#program = undefined;
      this.#log('error', 'dashboard-failed', `cannot serve the dashboard: ${(error as Error).message}`);
      socket.destroy();
    }
  }

  #startProgram(): ChildProcess {
    const { program = PROGRAM, socket, settings, ownCertificate } = this.#options;
    const child = spawn(process.execPath, [program], {
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      // Use a new session, because the daemon's session has a raised scheduling priority.
      detached: true,
    });
    if (child.pid !== undefined) {
      dropOomProtection(`/proc/${child.pid}/oom_score_adj`);
      restorePriority(child.pid);
    }
    this.#sent = 0;
    child.stderr
      ?.setEncoding('utf8')
      .on('data', (text: string) => this.#log('warn', 'dashboard', text.trim()));
    child.on('message', ({ taken }: IdleMessage) => {
      // Release the idle server only if it has received every connection, as one may still be in transit.
      if (taken === this.#sent) this.#release(child);
    });
    child.once('error', (error) => {
      this.#log('error', 'dashboard-failed', `cannot serve the dashboard: ${error.message}`);
      this.#release(child);
    });
    child.once('exit', (code, signal) => {
      if (this.#program === child)
        this.#log('error', 'dashboard-failed', `its process ended (${signal ?? code})`);
      this.#release(child);
    });
    child.send({ socket, address: settings.address, certificate: settings.certificate, ownCertificate });
    return child;
  }

  /** Closes the IPC channel, which makes the server process exit. */
  #release(child: ChildProcess): void {
    if (child.connected) child.disconnect();
    if (this.#program === child) this.#program = undefined;
  }

  #log(level: 'info' | 'warn' | 'error', event: string, message: string): void {
    this.#options.logger.log({ level, event, message, fields: {} });
  }
}
