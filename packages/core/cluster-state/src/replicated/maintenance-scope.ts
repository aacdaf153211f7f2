import { type ClusterInformation, type NodeState, ownershipSubject, type Resource } from '@holdfast/model';
import { unpackCluster } from '@holdfast/policy-engine';
import { NEVER } from '@holdfast/ports';
import type { StateFields } from './state-fields.ts';

type State = Pick<StateFields, 'configuration' | 'members' | 'attributes'>;
type Unpacked = ReturnType<typeof unpackCluster>;

/** The wall clock, against which date rules in the configuration are evaluated. */
export interface RuleClock {
  /** Epoch milliseconds. */
  readonly wallMs: () => number;
  readonly utcOffsetSeconds: () => number;
}

interface Reading {
  readonly maintenanceMode: boolean;
  readonly nodesInMaintenance: ReadonlySet<string>;
  /** Resource id -> whether it is managed. */
  readonly managed: ReadonlyMap<string, boolean>;
  readonly anyManaged: boolean;
  /** Whether deleted resources are managed, which means stopped. */
  readonly stopsRemoved: boolean;
  /** The interval, in epoch milliseconds, in which no date rule changes this result. */
  readonly fromMs: number;
  readonly untilMs: number;
}

/**
 * Determines which nodes and resources are in maintenance or unmanaged (rule 21). The policy engine interprets the
 * configuration, so templates, defaults, parents and date rules count exactly as they do in a transition.
 */
export class MaintenanceScope {
  readonly #state: State;
  readonly #clock: RuleClock;
  /** The result for the options, the nodes and only the first resource. It answers most queries at constant cost. */
  #first: Reading | undefined;
  #whole: Reading | undefined;
  #configuration: State['configuration'] | undefined;
  #transient = '';

  constructor(state: State, clock: RuleClock) {
    this.#state = state;
    this.#clock = clock;
  }

  /** Whether the cluster manages nothing. The policy engine, like Pacemaker's, then fences no node. */
  get coversCluster(): boolean {
    const first = this.#read('first');
    if (first.maintenanceMode) return true;
    return first.managed.size > 0 && !first.anyManaged && !this.#read('whole').anyManaged;
  }

  /** Returns true if the node is in maintenance, individually or with the whole cluster. */
  coversNode(node: string): boolean {
    return this.coversCluster || this.#read('first').nodesInMaintenance.has(node);
  }

  /** True if no action may be run on this instance on this node. */
  coversInstance(instance: string, node: string): boolean {
    if (this.coversNode(node)) return true;
    const { managed, stopsRemoved } = this.#read('whole');
    return !(managed.get(ownershipSubject(instance).resource) ?? stopsRemoved);
  }

  /** When a date rule may next change a result that was returned, in epoch milliseconds. */
  get changesAtMs(): number {
    return Math.min(this.#first?.untilMs ?? NEVER, this.#whole?.untilMs ?? NEVER);
  }

  #read(part: 'first' | 'whole'): Reading {
    this.#dropOutdated();
    const { resources } = this.#state.configuration.configuration;
    if (part === 'whole') {
      this.#whole ??= this.#unpack(resources);
      return this.#whole;
    }
    this.#first ??= this.#unpack(resources.slice(0, 1));
    return this.#first;
  }

  #dropOutdated(): void {
    const { configuration, members, attributes } = this.#state;
    const wallMs = this.#clock.wallMs();
    let transient = '';
    for (const name of members.keys()) transient += `${name}=${attributes.of(name).maintenance} `;
    const isSame = this.#configuration === configuration && this.#transient === transient;
    if (isSame && wallMs >= (this.#first?.fromMs ?? 0) && wallMs < this.changesAtMs) return;
    this.#configuration = configuration;
    this.#transient = transient;
    this.#first = undefined;
    this.#whole = undefined;
  }

  #unpack(resources: readonly Resource[]): Reading {
    const { configuration } = this.#state.configuration;
    const nowSeconds = Math.floor(this.#clock.wallMs() / 1000);
    const names = [...this.#state.members.keys()];
    const unlisted = names.filter((name) => !configuration.nodes.some((node) => node.name === name));
    const nodes = [
      ...configuration.nodes,
      ...unlisted.map((name) => ({ id: name, name, attributes: [], utilization: [] })),
    ];
    const input: ClusterInformation = {
      header: { 'have-quorum': '1' },
      utcOffsetSeconds: this.#clock.utcOffsetSeconds(),
      configuration: { ...configuration, nodes, resources, constraints: [] },
      status: { nodes: names.map((name) => this.#nodeState(name)), tickets: [] },
    };
    const unpacked = unpackCluster(input, { definitions: configuration, nowSeconds });
    const managed = managedById(unpacked.resources, new Map());
    return {
      maintenanceMode: unpacked.options.maintenanceMode,
      nodesInMaintenance: new Set(unpacked.nodes.filter((node) => node.maintenance).map(({ name }) => name)),
      managed,
      anyManaged: [...managed.values()].includes(true),
      stopsRemoved: unpacked.options.stopRemovedResources,
      fromMs: nowSeconds * 1000,
      untilMs: unpacked.recheckBySeconds > 0 ? unpacked.recheckBySeconds * 1000 : NEVER,
    };
  }

  #nodeState(name: string): NodeState {
    const value = this.#state.attributes.of(name).maintenance;
    const pairs = value === undefined ? [] : [{ name: 'maintenance', value }];
    const online = { inCcm: 'true', crmd: 'online', join: 'member', expected: 'member' };
    return { id: name, name, ...online, transientAttributes: [{ rules: [], pairs }], resources: [] };
  }
}

function managedById(resources: Unpacked['resources'], found: Map<string, boolean>): Map<string, boolean> {
  for (const { id, managed, children } of resources) {
    found.set(ownershipSubject(id).resource, managed);
    managedById(children, found);
  }
  return found;
}
