import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createTcpServer, type Server, type Socket } from 'node:net';
import type { Logger } from '@holdfast/ports';
import { LateAddress } from '../listening/late-address.ts';
import { paceRequests } from '../listening/pace-requests.ts';
import { ALIVE, answerBalancer, type ServiceAnswer, type ServiceView } from './service-answer.ts';
import { readQuestion, type ServiceQuestion } from './service-question.ts';

export interface BalancerListenerOptions {
  readonly host: string;
  readonly port: number;
  /** Null: this daemon is no member now. */
  readonly view: () => Promise<ServiceView | null>;
  readonly logger: Logger;
  /** Until the address is tried again where it could not be taken. @default 10,000 */
  readonly retryMs?: number;
}

/** One more takes the place of the oldest: a balancer that is not let in takes the service for dead. */
const MOST_CONNECTIONS = 256;
/** Longer than balancers wait between two checks on a connection that they keep. */
const STILL_MS = 30_000;
/** Time in which a balancer has asked its whole question. */
const HEAD_MS = 3_000;
/** HAProxy says at once whom it asks about (`agent-send`), or nothing: then it wants to know about the machine. */
const SILENCE_MS = 200;
/** Many balancers ask about many servers within a moment: one look at the cluster serves them all. */
const SAME_VIEW_MS = 100;
const LONGEST_QUESTION = 512;
/** Answers of HAProxy's agent protocol. The first word takes back `drain` of before, the second `down`. */
const AGENT_WORDS = { up: 'ready up', drain: 'drain up', down: 'down', unclear: 'down' } as const;
const HTTP_CODES = { up: 200, drain: 503, down: 503, unclear: 404 } as const;

/**
 * Tells load balancers what runs on this machine, so that they follow promotions, standby and moves. One port answers
 * HTTP (`GET /db/primary`, the paths of Patroni) and HAProxy's agent checks (`agent-send "db/primary\n"`).
 */
export class BalancerListener {
  readonly #options: BalancerListenerOptions;
  readonly #http = createServer(
    { headersTimeout: HEAD_MS, requestTimeout: HEAD_MS, connectionsCheckingInterval: 1_000 },
    (request, response) => void this.#answer(request, response),
  );
  readonly #server: Server;
  readonly #address: LateAddress;
  readonly #sockets = new Set<Socket>();
  #view: Promise<ServiceView | null> | undefined;
  #forget: NodeJS.Timeout | undefined;

  constructor(options: BalancerListenerOptions) {
    this.#options = options;
    paceRequests(this.#http);
    // Node looks at these times only once a server listens, and this one gets its connections from another.
    this.#http.emit('listening');
    this.#http.keepAliveTimeout = STILL_MS;
    this.#server = createTcpServer((socket) => this.#greet(socket));
    this.#address = new LateAddress({ ...options, server: this.#server, subject: 'balancers' });
  }

  start(): void {
    this.#address.start();
  }

  async stop(): Promise<void> {
    this.#address.stop();
    clearTimeout(this.#forget);
    if (!this.#server.listening) return;
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }

  #greet(socket: Socket): void {
    const [oldest] = this.#sockets;
    if (oldest && this.#sockets.size >= MOST_CONNECTIONS) {
      this.#sockets.delete(oldest);
      oldest.destroy();
    }
    this.#sockets.add(socket);
    socket.setTimeout(STILL_MS, () => socket.destroy());
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.#sockets.delete(socket));
    const answerSilence = () => {
      if (socket.bytesRead > 0) return;
      socket.off('data', hear);
      void this.#tellAgent(socket, '');
    };
    // After a stall of the event loop, timers fire before the bytes that arrived meanwhile are read.
    const silent = setTimeout(() => setImmediate(answerSilence), SILENCE_MS);
    const hear = (bytes: Buffer) => {
      clearTimeout(silent);
      const text = bytes.toString('latin1');
      // Only requests have a version behind the path, and no name of a resource has a space.
      if (!/^[A-Z]+ /.test(text)) return void this.#tellAgent(socket, text.slice(0, LONGEST_QUESTION));
      socket.pause();
      socket.unshift(bytes);
      this.#http.emit('connection', socket);
    };
    socket.once('data', hear);
    socket.once('close', () => clearTimeout(silent));
  }

  async #tellAgent(socket: Socket, question: string): Promise<void> {
    const asked = question.split('\n', 1)[0]!.trim();
    const { state, text } = await this.#ask(asked === '' ? {} : readQuestion(asked));
    const reason = state === 'up' ? '' : ` #${text}`;
    // A client that goes on sending would otherwise be read for as long as it likes.
    socket.end(`${AGENT_WORDS[state]}${reason}\n`, () => socket.destroy());
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    request.resume();
    const answer: ServiceAnswer = ['GET', 'HEAD', 'OPTIONS'].includes(request.method ?? '')
      ? await this.#ask(readQuestion(request.url ?? '/'))
      : ({ state: 'unclear', text: 'there is only GET, HEAD and OPTIONS' } as const);
    response.writeHead(HTTP_CODES[answer.state], {
      'content-type': 'application/json',
      'cache-control': 'no-store',
    });
    response.end(`${JSON.stringify(answer.document ?? answer)}\n`);
  }

  async #ask(question: ServiceQuestion | undefined): Promise<ServiceAnswer> {
    if (!question)
      return { state: 'unclear', text: 'ask like /RESOURCE/primary or /RESOURCE/replica?lag=16MB' };
    try {
      const view = await this.#shared();
      if (view) return answerBalancer(view, question);
      return question.probe === 'liveness' ? ALIVE : { state: 'down', text: 'this daemon is no member now' };
    } catch (error) {
      return { state: 'down', text: `this member cannot say: ${String(error)}` };
    }
  }

  #shared(): Promise<ServiceView | null> {
    if (this.#view === undefined) {
      this.#view = this.#options.view();
      this.#forget = setTimeout(() => {
        this.#view = undefined;
      }, SAME_VIEW_MS);
    }
    return this.#view;
  }
}
