import { type Cell, type Layout, layoutOf, SETUPS, type Service, type Setup } from './table.ts';

const DISABLING = new Set(['read-only-disk', 'hanging-disk', 'small-mtu']);

/**
 * What has been done to a cluster, and what its healthy nodes can safely do in that state (L12). It follows from the
 * setup, the faults and the safety rules alone. Nothing here asks the product.
 */
export class Situation {
  readonly layout: Layout;
  /** Nodes that are stopping or switched off, or whose switch port does not forward yet. */
  readonly down = new Set<string>();
  /** Nodes that were shut down, and have not been started again. */
  readonly left = new Set<string>();
  readonly removed = new Set<string>();
  /** Nodes that an operator has put in standby or drained. */
  readonly spared = new Set<string>();
  /** The node on which each service last started. */
  readonly lastHost = new Map<string, string>();
  readonly #cell: Cell;
  readonly #setup: Setup;
  /** The node that cannot store or replicate the log. */
  #disabled: string | undefined;
  #isTieOpen = false;
  /** Whether the disabled node has been reset, after which the other of two voters is the only one. */
  #wasDisabledReset = false;
  readonly #restarted = new Set<string>();

  constructor(cell: Cell) {
    this.#cell = cell;
    this.#setup = SETUPS[cell.setup];
    this.layout = layoutOf(cell);
  }

  /** Whether the bad path is the only one. */
  get isPartitioned(): boolean {
    return this.#cell.condition === 'one-way-path' && this.layout.nodes.length === 2;
  }

  conditionBegins(): void {
    const isOnlyPathStalled = this.#cell.condition === 'small-mtu' && this.layout.nodes.length === 2;
    this.#isTieOpen = this.isPartitioned || isOnlyPathStalled;
    if (DISABLING.has(this.#cell.condition) || this.#isTieOpen) this.#disabled = this.layout.affected;
  }

  /** Records that the cluster has reset a node or stopped its services. */
  harmed(node: string, isReset: boolean): void {
    // A broken path between the only two nodes is the fault of neither, so either may lose the tie, but only one.
    if (this.#isTieOpen && this.#setup.fencing !== 'none') this.#disabled = node;
    this.#isTieOpen = false;
    if (isReset && node === this.#disabled) this.#wasDisabledReset = true;
  }

  /** Called when a step has had all its consequences. A tie that has harmed nobody was lost by the idle node. */
  settled(): void {
    const idle = this.layout.nodes.find((node) => ![...this.lastHost.values()].includes(node));
    if (this.#isTieOpen && this.#setup.hasObjectStore && idle !== undefined) this.harmed(idle, false);
  }

  restarted(node: string): void {
    this.#restarted.add(node);
  }

  isHealthy(node: string): boolean {
    return node !== this.#disabled && !this.down.has(node) && !this.removed.has(node);
  }

  healthyNodes(): string[] {
    return this.layout.nodes.filter((node) => this.isHealthy(node));
  }

  /** Returns whether the healthy nodes are a majority or may break a tie. */
  canHaveQuorum(): boolean {
    const voters = this.#voters();
    const present = voters.filter((node) => this.isHealthy(node));
    if (present.length * 2 > voters.length) return true;
    const [survivor] = present;
    const other = voters.find((node) => node !== survivor);
    if (voters.length !== 2 || survivor === undefined || other === undefined) return false;
    // Rule 19, or rule 9, which a daemon that has not had quorum together with its peer cannot use.
    if (this.#setup.hasObjectStore) return true;
    if (this.#setup.fencing !== 'devices' || !this.#canFence(other)) return false;
    return this.#wasDisabledReset || !this.#restarted.has(survivor);
  }

  /** Returns the nodes for lack of which a service cannot safely be started. If there are none, it must run. */
  missingFor({ id, guarantee }: Pick<Service, 'id' | 'guarantee'>): string[] {
    const { nodes, witness } = this.layout;
    const members = nodes.filter((node) => !this.removed.has(node));
    const unhealthy = members.filter((node) => !this.isHealthy(node));
    const hosts = members.filter((node) => node !== witness);
    if (!hosts.some((node) => this.isHealthy(node) && !this.spared.has(node))) return hosts;
    if (guarantee === 'availability') return [];
    if (!this.canHaveQuorum()) return unhealthy;
    const holder = this.lastHost.get(id);
    const mayHold = holder !== undefined && unhealthy.includes(holder) && !this.left.has(holder);
    return mayHold && !this.#canFence(holder) ? [holder] : [];
  }

  /** Rule 13: a node that leaves gives up its vote, unless a witness would then have half of the votes. */
  #voters(): string[] {
    const { nodes, witness } = this.layout;
    return nodes.filter((node) => !this.removed.has(node) && (witness !== undefined || !this.left.has(node)));
  }

  #canFence(node: string): boolean {
    const isDeviceDead = this.#cell.condition === 'dead-device' && node === this.layout.affected;
    return this.#setup.fencing !== 'none' && !isDeviceDead;
  }
}
