import { type ChildProcess, spawn } from 'node:child_process';
import { createServer, type Server, type Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import { giveUpMemoryProtection, giveUpPriority } from '@holdfast/executor';
import { LateAddress } from '@holdfast/observe';
import type { Logger } from '@holdfast/ports';
import type { DashboardSettings, LocalConfiguration } from '../configuration/local-configuration.ts';

export interface PageListenerOptions {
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
const PROGRAM = fileURLToPath(new URL('../../../dashboard/dist/bundle/network.mjs', import.meta.url));

/** Time allowed for the dashboard server to start and take over a connection. */
const PASSED_MS = 20_000;
/** Maximum connections handed over within `PASSED_MS`. More are refused, to limit the cost of a flood. */
const MOST_PASSED = 1_000;

/** The dashboard server's message that it is idle, with the total number of connections it has received. */
interface IdleWord {
  readonly taken: number;
}

/** Creates the dashboard listener, or returns undefined if the local configuration does not enable it. */
export function pageListenerOf(
  { dashboard: settings, socket }: LocalConfiguration,
  ownCertificate: string,
  logger: Logger,
): PageListener | undefined {
  return settings ? new PageListener({ settings, socket, ownCertificate, logger }) : undefined;
}

/**
 * Listens on the dashboard's address and hands connections to a server process that starts on demand. The daemon thus
 * never reads dashboard traffic, slow or numerous clients cannot delay a heartbeat, and an unused dashboard costs only
 * an open port.
 */
export class PageListener {
  readonly #options: PageListenerOptions;
  readonly #server: Server;
  readonly #address: LateAddress;
  #program: ChildProcess | undefined;
  #sent = 0;
  #passed = 0;

  constructor(options: PageListenerOptions) {
    this.#options = options;
    this.#server = createServer({ pauseOnConnect: true }, (socket) => this.#pass(socket));
    const { logger, settings } = options;
    this.#address = new LateAddress({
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

  #pass(socket: Socket): void {
    socket.on('error', () => undefined);
    if (this.#passed >= MOST_PASSED) return void socket.destroy();
    this.#passed += 1;
    // Close the socket in case the server never took it over. A completed handover is not affected.
    setTimeout(() => {
      this.#passed -= 1;
      socket.destroy();
    }, PASSED_MS).unref();
    try {
      this.#program ??= this.#startProgram();
      this.#sent += 1;
      this.#program.send('connection', socket, {}, (error) => error && socket.destroy());
    } catch (error) {
      // Spawning fails if the host is out of memory or file descriptors, which must not crash the daemon.
      this.#program = undefined;
      this.#log('error', 'dashboard-failed', `the page cannot be served: ${(error as Error).message}`);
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
      giveUpMemoryProtection(`/proc/${child.pid}/oom_score_adj`);
      giveUpPriority(child.pid);
    }
    this.#sent = 0;
    child.stderr
      ?.setEncoding('utf8')
      .on('data', (text: string) => this.#log('warn', 'dashboard', text.trim()));
    child.on('message', ({ taken }: IdleWord) => {
      // Keep the server if a connection is still being handed over to it.
      if (taken === this.#sent) this.#ended(child);
    });
    child.once('error', (error) => {
      this.#log('error', 'dashboard-failed', `the page cannot be served: ${error.message}`);
      this.#ended(child);
    });
    child.once('exit', () => this.#ended(child));
    child.send({ socket, address: settings.address, certificate: settings.certificate, ownCertificate });
    return child;
  }

  /** Closes the IPC channel, which makes the server process exit. */
  #ended(child: ChildProcess): void {
    if (child.connected) child.disconnect();
    if (this.#program === child) this.#program = undefined;
  }

  #log(level: 'info' | 'warn' | 'error', event: string, message: string): void {
    this.#options.logger.log({ level, event, message, fields: {} });
  }
}
