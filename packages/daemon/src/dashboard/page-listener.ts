import { type ChildProcess, spawn } from 'node:child_process';
import { createServer, type Server, type Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import { giveUpMemoryProtection, giveUpPriority } from '@holdfast/executor';
import { LateAddress } from '@holdfast/observe';
import type { Logger } from '@holdfast/ports';
import type { DashboardSettings, LocalConfiguration } from '../configuration/local-configuration.ts';

export interface PageListenerOptions {
  readonly settings: DashboardSettings;
  /** The control socket. */
  readonly socket: string;
  /** Program that serves the page. @default the one of this installation */
  readonly program?: string;
  /** File of the certificate that this member makes for itself. */
  readonly ownCertificate: string;
  readonly logger: Logger;
}

/** From here as far as from the daemon's bundle. */
const PROGRAM = fileURLToPath(new URL('../../../dashboard/dist/bundle/network.mjs', import.meta.url));

/** Time in which the program starts and takes a connection. */
const PASSED_MS = 20_000;
/** Connections passed on in that time; one more is refused, so that a flood takes neither memory nor time. */
const MOST_PASSED = 1_000;

/** Word of the program: nobody has been connected for a while, after so many connections in all. */
interface IdleWord {
  readonly taken: number;
}

/** The listener for the page that a local configuration asks for; undefined: it asks for none. */
export function pageListenerOf(
  { dashboard: settings, socket }: LocalConfiguration,
  ownCertificate: string,
  logger: Logger,
): PageListener | undefined {
  return settings ? new PageListener({ settings, socket, ownCertificate, logger }) : undefined;
}

/**
 * Holds the address of the page, and starts the program that serves it with the first visitor. So nothing that comes
 * from the network is read in the daemon, clients that hang or are many keep no heartbeat waiting, and a page that
 * nobody looks at costs one open port.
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
    // What the program has by then is not touched by this; what it never took would stay open.
    setTimeout(() => {
      this.#passed -= 1;
      socket.destroy();
    }, PASSED_MS).unref();
    try {
      this.#program ??= this.#startProgram();
      this.#sent += 1;
      this.#program.send('connection', socket, {}, (error) => error && socket.destroy());
    } catch (error) {
      // A machine without memory or files for one more process: the daemon has better things to do than to end.
      this.#program = undefined;
      this.#log('error', 'dashboard-failed', `the page cannot be served: ${(error as Error).message}`);
      socket.destroy();
    }
  }

  #startProgram(): ChildProcess {
    const { program = PROGRAM, socket, settings, ownCertificate } = this.#options;
    const child = spawn(process.execPath, [program], {
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      // The daemon's session goes before others.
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
      // One that is on its way has to be served first.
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

  /** The program ends once it hears nothing from here any more. */
  #ended(child: ChildProcess): void {
    if (child.connected) child.disconnect();
    if (this.#program === child) this.#program = undefined;
  }

  #log(level: 'info' | 'warn' | 'error', event: string, message: string): void {
    this.#options.logger.log({ level, event, message, fields: {} });
  }
}
