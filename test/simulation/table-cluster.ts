import { parseStatements, setNodeSwitch } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import type { ApiRequest, DrainAnswer, RemoveMemberAnswer, StatusReport } from '@holdfast/protocol';
import type { Scenario } from '@holdfast/simulator';
import { refuseNeedlessRecovery } from '../../packages/programs/daemon/src/lifecycle/recovery.ts';
import type { Command, Fault, Happening, TableCluster } from '../recovery/cluster.ts';
import { primitiveOf, statementsOf } from '../recovery/statements.ts';
import { type Cell, layoutOf, SETUPS, type Service } from '../recovery/table.ts';
import { deviceAddressOf, scenarioOf } from './setup-scenario.ts';
import { ORIGIN as origin, SimulatedOperator } from './simulated-operator.ts';

/** The daemon's default `stopTimeoutMs`. */
const STOP_TIMEOUT_MS = 60_000;
/** The shortest interval at which a daemon without a leader asks whether it has been removed. */
const IDENTITY_CHECK_MS = 5000;
const DRAIN_POLL_MS = 5000;
const ADDRESS = '192.0.2.10';
const HOUR_MS = 3_600_000;
const [OCF_SUCCESS, OCF_NOT_RUNNING] = [0, 7];

/** Runs the cluster of a cell of the recovery table in the simulator. */
export class SimulatedTableCluster implements TableCluster {
  readonly world: Scenario['world'];
  readonly #operator: SimulatedOperator;
  /** Hosts that are cut off from every network. */
  readonly #isolated = new Set<string>();
  readonly #removed = new Set<string>();
  /** The direction of a path that drops every packet, as `FROM TO`. */
  #brokenPath = '';
  #listener: (happening: Happening) => void = () => undefined;
  #reportedFindings = 0;

  constructor(cell: Cell, { seed = 1, traceLines = 0 } = {}) {
    const idsOf = (guarantee: Service['guarantee']) =>
      layoutOf(cell).services.flatMap((each) => (each.guarantee === guarantee ? each.id : []));
    const { world } = scenarioOf(SETUPS[cell.setup], {
      seed,
      traceLines,
      services: {
        exclusive: idsOf('exclusivity'),
        available: new Set(idsOf('availability')),
        dependencies: new Map(),
      },
    });
    this.#operator = new SimulatedOperator(world, (isDone, forMs) => this.#runUntil(isDone, forMs));
    this.world = world;
    for (const [host, services] of world.services)
      services.behavior = {
        begin: () => undefined,
        execute: ({ operation, resource }) =>
          operation === 'probe-address' ? this.#probeAddress(host, resource) : undefined,
        powerLost: () => undefined,
      };
    world.observer = {
      reset: (node) => this.#listener({ kind: 'reset', node }),
      changed: (kind, node, service) => this.#listener({ kind, node, service }),
    };
    this.#checkIdentities();
  }

  nowMs(): number {
    return this.world.queue.nowMs;
  }

  async wait(forMs: number): Promise<void> {
    this.#runUntil(() => false, forMs);
  }

  listen(listener: (happening: Happening) => void): void {
    this.#listener = listener;
  }

  holders(service: string): readonly string[] {
    return this.world.design.hostNames.filter((node) => this.world.services.get(node)?.isActive(service));
  }

  hasDaemon(node: string): boolean {
    return this.world.host(node).node !== null;
  }

  async status(node: string): Promise<StatusReport | undefined> {
    return this.world.host(node).node?.status();
  }

  async run(via: string, command: Command): Promise<string | undefined> {
    this.world.note(`operator on ${via}: ${JSON.stringify(command)}`);
    try {
      this.#execute(via, command);
      return undefined;
    } catch (error) {
      const failure = error instanceof Error ? error.message : String(error);
      this.world.note(`operator: ${failure}`);
      return failure;
    }
  }

  touch(): void {
    const node = this.world.design.hostNames.find((each) => this.hasDaemon(each)) ?? '';
    const request = {
      kind: 'attribute',
      node,
      name: 'note',
      value: '1',
      lifetime: 'forever',
      origin,
    } as const;
    this.world.request(node, request, () => undefined);
  }

  inject(fault: Fault, node: string, peer: string): void {
    const { world } = this;
    const host = world.host(node);
    world.note(`fault: ${fault} on ${node}`);
    const faults: Record<Fault, () => unknown> = {
      'read-only-disk': () => Object.assign(host, { diskRefuses: true }),
      'hanging-disk': () => Object.assign(host, { diskHungUntilMs: this.nowMs() + HOUR_MS }),
      // The first full segment blocks a TCP stream, while datagrams are small enough to pass.
      'small-mtu': () => world.streams?.stalled.add(node),
      'one-way-path': () => {
        this.#brokenPath = `${node} ${peer}`;
        this.#rewire();
      },
      'lossy-path': () => {
        world.network.quality(node, peer, 0).loss = 0.1;
        world.network.quality(peer, node, 0).loss = 0.1;
      },
      'dead-device': () => world.fencing.dead.add(deviceAddressOf(node)),
      'slow-store': () => Object.assign(world.objects ?? {}, { latencyMs: 300 }),
      'wrong-clock': () => Object.assign(host, { wallOffsetMs: HOUR_MS }),
    };
    faults[fault]();
  }

  kill(node: string, service: string): void {
    this.world.note(`fault: ${service} is killed on ${node}`);
    this.world.services.get(node)?.crash(service);
  }

  stopDaemon(node: string): void {
    this.world.note(`operator: stop the daemon of ${node}`);
    this.world.stopped.add(node);
    this.world.host(node).input((nowMs) => ({ kind: 'shutdown', nowMs, timeoutMs: STOP_TIMEOUT_MS }));
  }

  startDaemon(node: string): void {
    this.world.stopped.delete(node);
    this.world.startDaemon(node);
  }

  powerOff(node: string): void {
    this.world.broken.add(node);
    this.world.powerOff(node, 'switched off');
  }

  boot(node: string): void {
    this.world.broken.delete(node);
    this.world.boot(node);
  }

  setForwarding(node: string, forwards: boolean): void {
    this.world.note(`the port of ${node} ${forwards ? 'forwards' : 'does not forward'}`);
    if (forwards) this.#isolated.delete(node);
    else this.#isolated.add(node);
    this.#rewire();
  }

  setPaused(node: string, isPaused: boolean): void {
    this.setForwarding(node, !isPaused);
    if (isPaused) this.world.host(node).pause();
    else this.world.host(node).resume();
  }

  #rewire(): void {
    const { world } = this;
    const isolated = this.#isolated;
    world.observeQuorum();
    for (const from of world.design.hostNames) {
      for (const to of world.design.hostNames.filter((name) => name !== from)) {
        const isCut = isolated.has(from) || isolated.has(to) || this.#brokenPath === `${from} ${to}`;
        world.network.setCut(from, to, 0, isCut);
      }
    }
    world.fencing.faults = { ...world.fencing.faults, outOfReach: isolated };
    if (world.objects) world.objects.outOfReach = isolated;
    world.observeQuorum();
  }

  /** Clients have a network of their own, which only a host's switch port or a pause interrupts. */
  #probeAddress(host: string, service: string): number {
    const others = this.holders(service).filter((node) => node !== host && !this.#isolated.has(node));
    return others.length > 0 && !this.#isolated.has(host) ? OCF_SUCCESS : OCF_NOT_RUNNING;
  }

  /** Stands in for the daemon's `ReplacementWatch`, which is outside the node core: it learns of the removal from a peer. */
  #checkIdentities(): void {
    const { world } = this;
    for (const node of this.#removed) {
      const answers = (peer: string) =>
        peer !== node && this.hasDaemon(peer) && world.network.isConnected(node, peer, 0);
      if (!this.hasDaemon(node) || !world.design.hostNames.some(answers)) continue;
      world.stopped.add(node);
      const error = new HoldfastError('MEMBER_REPLACED', { name: node, problem: 'it was removed' });
      world.host(node).input((nowMs) => ({ kind: 'excluded', nowMs, error }));
    }
    world.queue.after(IDENTITY_CHECK_MS, () => this.#checkIdentities());
  }

  #execute(via: string, command: Command): unknown {
    const load = (text: string) => this.#operator.edit(via, (draft) => draft.update(parseStatements(text)));
    switch (command.kind) {
      case 'add':
        return load(statementsOf(command.services, ADDRESS));
      case 'make-exclusive':
        return load(primitiveOf({ id: command.service, guarantee: 'exclusivity' }, ADDRESS));
      case 'delete':
        return this.#operator.edit(via, (draft) => draft.delete([`${command.service}-at`, command.service]));
      case 'standby':
      case 'online':
        return this.#operator.edit(via, (draft) =>
          setNodeSwitch(draft, command.node, 'standby', command.kind === 'standby'),
        );
      case 'drain': {
        const request = { kind: 'drain', step: 'acquire', id: 'drain', timeoutMs: HOUR_MS, origin } as const;
        this.#repeat<DrainAnswer>(command.node, request, 'running');
        return this.#pollDrain(command.node);
      }
      case 'clear-drain':
        return this.#operator.request(via, { kind: 'drain', step: 'clear', id: 'clear', origin });
      case 'confirm':
        return this.#operator.request(via, {
          kind: 'confirmFenced',
          node: command.node,
          operator: origin,
          reason: 'off',
        });
      case 'remove':
        this.#repeat<RemoveMemberAnswer>(
          via,
          { kind: 'removeMember', node: command.node, origin },
          'removed',
        );
        return this.#removed.add(command.node);
      case 'cleanup':
        return this.#operator.request(via, { kind: 'cleanup', origin });
      case 'recover':
        return refuseNeedlessRecovery(via, via, { ok: true, value: this.world.host(via).node?.status() });
    }
  }

  /** Stands in for `node drain`, which reports regularly while its command runs. */
  #pollDrain(node: string): void {
    if (this.world.request(node, { kind: 'drain', step: 'poll', id: 'drain', origin }, () => undefined))
      this.world.queue.after(DRAIN_POLL_MS, () => this.#pollDrain(node));
  }

  #repeat<Answer extends { state: string }>(via: string, request: ApiRequest, wanted: Answer['state']): void {
    for (let attempt = 0; attempt < 60; attempt++) {
      if ((this.#operator.request(via, request) as Answer).state === wanted) return;
      this.#runUntil(() => false, 500);
    }
    throw new Error(`the request does not reach the state "${wanted}"`);
  }

  #runUntil(isDone: () => boolean, forMs: number): void {
    const { queue, checkers } = this.world;
    queue.runUntil(queue.nowMs + forMs, isDone);
    for (const { checker, message } of checkers.findings.slice(this.#reportedFindings))
      this.#listener({ kind: 'finding', text: `${checker}: ${message}` });
    this.#reportedFindings = checkers.findings.length;
  }
}
