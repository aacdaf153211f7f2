import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { AddressObserver } from '../../harness/clients/address-observer.ts';
import { machineOf } from '../../harness/clients/client-view.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { addressOf, type Switch } from '../../harness/rack/switch.ts';

const REQUEST_INTERVAL_MS = 40;
/** A request that takes this long has failed. It is shorter than the second after which TCP repeats a lost SYN. */
export const REQUEST_LIMIT_MS = 900;
/** The interval of `address_probe.py`. */
const ARP_INTERVAL_MS = 50;

/** The replies to ARP requests on the client's own interface would do the work of a product's announcements. */
const ADD_PROBE_PORT = `ip link add probe type veth peer name probe-port &&
ip link set probe-port master public up && ip link set probe arp off up`;

type Connection = 'new' | 'kept';

/** A client that requests a page, and sends ARP requests for the virtual IP. Times are epoch milliseconds. */
export class OutsideClient {
  readonly #requests: Record<Connection, { readonly sentMs: number; readonly isServed: boolean }[]> = {
    new: [],
    kept: [],
  };
  readonly #asking: ChildProcess;
  readonly #observer: AddressObserver;

  static async start(network: Switch): Promise<OutsideClient> {
    await network.run('sh', '-c', ADD_PROBE_PORT);
    return new OutsideClient(network);
  }

  private constructor(network: Switch) {
    const program = join(import.meta.dirname, 'page_probe.py');
    const args = ['-S', program, VIRTUAL_IP, `${REQUEST_INTERVAL_MS}`, `${REQUEST_LIMIT_MS}`];
    this.#asking = network.followClient('python3', args, (line) => {
      const [sentMs, connection, result] = line.split(' ');
      this.#requests[connection as Connection].push({ sentMs: Number(sentMs), isServed: result === 'ok' });
    });
    this.#observer = new AddressObserver(network, VIRTUAL_IP, ['probe', addressOf('public', 253)]);
  }

  /** The name of the host that has answered ARP last. */
  get holder(): string | undefined {
    const reply = this.#observer.arp.at(-1);
    return reply && machineOf(reply);
  }

  failedRequests(connection: Connection, fromMs: number, toMs: number): number {
    return this.#sent(connection, fromMs, toMs).filter(({ isServed }) => !isServed).length;
  }

  /** Each failed request on a new connection counts until the next one was sent. */
  downtimeMs(fromMs: number, toMs: number): number {
    const sent = this.#sent('new', fromMs, toMs);
    return sent.reduce(
      (sum, { sentMs, isServed }, at) => (isServed ? sum : sum + (sent[at + 1]?.sentMs ?? toMs) - sentMs),
      0,
    );
  }

  /** Each ARP request that two hosts have answered counts for one interval. @throws Error if the probe has exited */
  twoHoldersMs(fromMs: number, toMs: number): number {
    if (!this.#observer.running) throw new Error('the ARP probe has exited');
    const replies = this.#observer.arp.filter(({ atMs }) => atMs >= fromMs && atMs < toMs);
    const duplicates = replies.filter(({ atMs, mac }, at) => {
      const previous = replies[at - 1];
      return previous && previous.mac !== mac && atMs - previous.atMs < ARP_INTERVAL_MS / 2;
    });
    return duplicates.length * ARP_INTERVAL_MS;
  }

  stop(): void {
    this.#asking.kill('SIGKILL');
    this.#observer.stop();
  }

  /** @throws Error if the client has not run */
  #sent(connection: Connection, fromMs: number, toMs: number) {
    const sent = this.#requests[connection].filter(({ sentMs }) => sentMs >= fromMs && sentMs < toMs);
    if (sent.length === 0 || this.#asking.exitCode !== null)
      throw new Error('the client has sent no requests');
    return sent.sort((a, b) => a.sentMs - b.sentMs);
  }
}
