import { CrmCluster } from '@holdfast/in-memory-cluster';

export const PAIR = ['n1', 'n2'];
export const AVAILABLE = 'meta guarantee=availability';
export const MONITOR = 'op monitor interval=1s';
export const VIP = `primitive vip ocf:holdfast:vip params ip=192.0.2.10 ${MONITOR}`;
export const WEB = `primitive web ocf:test:Dummy ${MONITOR}`;
export const PREFERS_N1 = 'location first vip 100: n1';
/** A virtual IP that prefers n1, in front of a web server on every node. */
export const FLOATING = `${VIP} ${AVAILABLE}
${WEB}
clone webs web ${AVAILABLE}
colocation with inf: vip webs
order after Mandatory: webs vip
${PREFERS_N1}`;

/** An in-memory cluster with a client network, on which a host answers for the addresses that it has. */
export class FloatingCluster extends CrmCluster {
  /** The hosts that are cut off from the client network. */
  readonly offClientNetwork = new Set<string>();
  /** The hosts that have announced an address, in order. */
  readonly announced: string[] = [];
  /** The exit code of every probe of an address, if the hosts cannot ask. */
  probeError: number | undefined;

  constructor(text: string, nodes: readonly string[] = PAIR) {
    super(text, nodes);
    this.onRun = (host, { operation, resource }) => {
      if (operation === 'announce') this.announced.push(host);
      if (operation !== 'probe-address') return;
      const isHeard = (name: string) => !this.offClientNetwork.has(name) && !this.host(name).paused;
      const answers = isHeard(host) && this.where(resource).some((name) => name !== host && isHeard(name));
      this.faults.set(`${host} ${operation} ${resource}`, this.probeError ?? (answers ? 0 : 7));
    };
    // The nodes hand the resources back to the leader one detection timeout after the last absence.
    this.run(2000);
    this.takeOperations();
  }

  /** Cuts a host off from its peers and from the clients. */
  partition(name: string): void {
    this.isolate(name);
    this.offClientNetwork.add(name);
  }

  heal(): void {
    this.cuts.clear();
    this.offClientNetwork.clear();
  }

  /** Returns how long it takes until a service runs on exactly these hosts, or Infinity if not within the limit. */
  timeUntil(service: string, hosts: readonly string[], limitMs = 10_000): number {
    const beganMs = this.nowMs;
    const isThere = this.run(limitMs, () => this.where(service).join() === hosts.join());
    return isThere ? this.nowMs - beganMs : Number.POSITIVE_INFINITY;
  }

  /** Returns the starts and stops since the last call. */
  takeChanges(): string[] {
    return this.takeOperations().filter((line) => / (start|stop) /.test(line));
  }
}
