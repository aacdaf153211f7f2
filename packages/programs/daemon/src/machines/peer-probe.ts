import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { ipv4Network } from '@holdfast/model';
import type { PeerFinding, PeerWatch } from '@holdfast/node';
import type { Logger } from '@holdfast/ports';
import { type ArpTarget, askByArp, hostAddresses } from './arp.ts';

/** Time between two tests of the probe, and the first time after a failed one. Milliseconds. */
const TEST_INTERVAL_MS = { usual: 60_000, firstRetry: 1000 };
/** How long the peer must leave ARP requests unanswered. Milliseconds. */
const SILENCE_MS = 250;

/** What a successful test has found. */
interface Baseline {
  readonly addresses: readonly string[];
  /** Of those, the ones that responded on the network over which both nodes reach the fence devices. */
  readonly decisive: readonly string[];
}

/**
 * Finds out whether the other of two voters is silent on all networks (rule 14). Silence counts only if the probe has
 * worked before, on the network that leads to the fence devices: the peer can then not be fencing this node.
 */
export class PeerProbe {
  readonly #addressesOf: (peer: string) => Promise<readonly string[]>;
  readonly #logger: Logger;
  #watch: PeerWatch | null = null;
  #baseline: Baseline | undefined;
  #timer: NodeJS.Timeout | undefined;
  #outcome = '';

  /** @param addressesOf asks a node for its addresses in CIDR notation, and rejects if it does not respond */
  constructor(addressesOf: (peer: string) => Promise<readonly string[]>, logger: Logger) {
    this.#addressesOf = addressesOf;
    this.#logger = logger;
  }

  watch(watch: PeerWatch | null): void {
    clearTimeout(this.#timer);
    if (JSON.stringify(watch) !== JSON.stringify(this.#watch)) this.#baseline = undefined;
    this.#watch = watch;
    if (watch) void this.#test(watch, TEST_INTERVAL_MS.firstRetry);
  }

  /** Never rejects. */
  async probe(): Promise<PeerFinding> {
    const baseline = this.#baseline;
    if (!baseline) return 'present';
    const responds = await askFor(baseline.addresses).catch(() => new Map<string, boolean>());
    if ([...responds.values()].includes(true)) return 'present';
    return baseline.decisive.some((each) => responds.has(each)) ? 'silent' : 'cutOff';
  }

  async #test(watch: PeerWatch, retryMs: number): Promise<void> {
    // A peer that does not respond may have just failed, so the last test stays valid.
    const found = await this.#addressesOf(watch.peer).then(
      (cidrs) => baselineOf(cidrs, watch.devices).catch((error: Error) => error),
      () => undefined,
    );
    if (this.#watch !== watch) return;
    const isRetried = found === undefined || found instanceof Error;
    // The peer may also have failed between its response and the probe, so only a repeated failure counts.
    if (!isRetried) this.#baseline = found;
    else if (found && retryMs > TEST_INTERVAL_MS.firstRetry) this.#baseline = undefined;
    if (found) this.#log(watch.peer, found);
    const { usual, firstRetry } = TEST_INTERVAL_MS;
    const nextRetryMs = isRetried ? Math.min(usual, 2 * retryMs) : firstRetry;
    this.#timer = setTimeout(() => void this.#test(watch, nextRetryMs), isRetried ? retryMs : usual).unref();
  }

  #log(peer: string, found: Baseline | Error): void {
    const isUsable = !(found instanceof Error);
    const message = isUsable
      ? `a hang of ${peer} is recognized by ARP for ${found.decisive.join(', ')}`
      : `a failover after a hang of ${peer} must wait for this node's turn: ${found.message}`;
    if (message !== this.#outcome)
      this.#logger.log({ level: 'info', event: 'peer-probe', message, fields: { peer, isUsable } });
    this.#outcome = message;
  }
}

/** @throws Error that says why the peer's silence would show nothing */
async function baselineOf(cidrs: readonly string[], devices: readonly string[]): Promise<Baseline> {
  const routes = await Promise.all([...new Set(devices)].map(routeTo));
  const [source, ...others] = new Set(routes.map((route) => route.source));
  const network = hostAddresses().find(({ address }) => address === source)?.cidr;
  if (network === undefined || others.length > 0)
    throw new Error('the fence devices are not reached over one IPv4 network');
  const isElsewhere = (cidr: string) =>
    ipv4Network(cidr) !== ipv4Network(network) && routes.some(({ device }) => isInNetwork(device, cidr));
  if (cidrs.some(isElsewhere)) throw new Error('that node reaches a fence device over another network');
  const addresses = cidrs.map((cidr) => cidr.replace(/\/.*/, ''));
  const responds = await askFor(addresses);
  const decisive = addresses.filter((each) => isInNetwork(each, network) && responds.get(each));
  if (decisive.length === 0) throw new Error(`it does not respond to ARP on ${ipv4Network(network)}`);
  return { addresses, decisive };
}

/** Asks for those of the addresses that are on a network of this host, and that have not moved to it. */
function askFor(addresses: readonly string[]): Promise<Map<string, boolean>> {
  const own = hostAddresses();
  const targets = addresses.flatMap((address): ArpTarget[] => {
    const from = own.find(({ cidr }) => isInNetwork(address, cidr));
    return from && !own.some((each) => each.address === address) ? [{ address, from }] : [];
  });
  return askByArp(targets, SILENCE_MS);
}

function isInNetwork(address: string, cidr: string): boolean {
  return ipv4Network(cidr.replace(/^[^/]*/, address)) === ipv4Network(cidr);
}

/** Asks the kernel for its route to a device. Sends no packet to it. */
async function routeTo(host: string): Promise<{ source: string; device: string }> {
  const socket = createSocket('udp4');
  try {
    socket.connect(1, host);
    await once(socket, 'connect');
    return { source: socket.address().address, device: socket.remoteAddress().address };
  } catch {
    // The name is left out, as it may come from a secret.
    throw new Error('there is no IPv4 route to a fence device');
  } finally {
    socket.close();
  }
}
