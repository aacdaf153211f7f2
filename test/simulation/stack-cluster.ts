import { parseStatements, setNodeSwitch } from '@holdfast/formats';
import type { AgentRun } from '@holdfast/ports';
import { DATABASE, PROMOTED_DATABASE, type Scenario } from '@holdfast/simulator';
import { type Instance, Instances } from '../recovery/stacks/circumstances.ts';
import type { StackCluster, StackCommand, StackHappening } from '../recovery/stacks/cluster.ts';
import { type Plan, TICKET } from '../recovery/stacks/plan.ts';
import type { Stack } from '../recovery/stacks/services.ts';
import { finalStackOf } from '../recovery/stacks/stack-run.ts';
import { SETUPS } from '../recovery/table.ts';
import { deviceAddressOf, type SetupScenarioOptions, scenarioOf } from './setup-scenario.ts';
import { ORIGIN as origin, SimulatedOperator } from './simulated-operator.ts';

const [OCF_ERROR, OCF_NOT_RUNNING] = [1, 7];
const TICKET_LIFE_MS = 2000;

/** Tells the simulator's checkers of S1, S2 and S7 what the judge has read. They know the promoted role already. */
function designOf({ services }: Stack): SetupScenarioOptions['services'] {
  const primitives = [...services.values()].filter(({ id }) => id !== PROMOTED_DATABASE);
  const singles = primitives.filter(({ isClone }) => !isClone);
  return {
    exclusive: singles.map(({ id }) => id),
    limits: new Map(primitives.map(({ id, limit }) => [id, limit])),
    dependencies: new Map(
      singles.map(({ id, after }) => [id, [...after].filter((each) => each !== PROMOTED_DATABASE)]),
    ),
  };
}

/** Runs the cluster of a plan in the simulator. */
export class SimulatedStackCluster implements StackCluster {
  readonly scenario: Scenario;
  readonly world: Scenario['world'];
  readonly nodes: readonly string[];
  readonly #operator: SimulatedOperator;
  readonly #unstartable = new Instances();
  readonly #unnoticed = new Instances();
  #listener: (happening: StackHappening) => void = () => undefined;

  constructor(plan: Plan, { seed = 1, traceLines = 0 } = {}) {
    this.scenario = scenarioOf(SETUPS[plan.setup], {
      seed,
      traceLines,
      services: designOf(finalStackOf(plan)),
    });
    const { world } = this.scenario;
    this.world = world;
    this.nodes = world.design.hostNames;
    this.#operator = new SimulatedOperator(world, (isDone, forMs) =>
      world.queue.runUntil(this.nowMs() + forMs, isDone),
    );
    for (const [node, services] of world.services)
      services.behavior = {
        begin: ({ resource, operation }) => {
          if (operation === 'monitor' || operation === 'stop') this.#unnoticed.delete({ id: resource, node });
          return undefined;
        },
        execute: (run) => this.#execute(node, run),
        powerLost: () => {
          for (const each of this.#unnoticed.on(node)) this.#unnoticed.delete(each);
        },
      };
    world.observer = {
      reset: (node) => this.#listener({ kind: 'reset', node }),
      changed: (kind, node, id) => kind === 'started' && this.#listener({ kind, id, node }),
    };
  }

  nowMs(): number {
    return this.world.queue.nowMs;
  }

  wait(forMs: number): void {
    this.world.queue.runUntil(this.nowMs() + forMs, () => false);
  }

  note(text: string): void {
    this.world.note(text);
  }

  listen(listener: (happening: StackHappening) => void): void {
    this.#listener = listener;
  }

  runningOn(node: string): readonly string[] {
    return this.world.services.get(node)?.activeResources() ?? [];
  }

  findings(): readonly string[] {
    return this.world.checkers.findings.map(({ checker, message }) => `${checker}: ${message}`);
  }

  hasUnnoticedFault(): boolean {
    return [...this.#unnoticed].length > 0;
  }

  isReady(node: string): boolean {
    return this.world.host(node).node?.inspect().authority === true;
  }

  run(via: string, command: StackCommand): void {
    const operator = this.#operator;
    const changeTicket = (change: Record<string, string | null>) =>
      operator.request(via, { kind: 'siteTicket', id: TICKET, change, origin });
    if (command.kind === 'load')
      operator.edit(via, (draft) => draft.update(parseStatements(command.statements)));
    else if (command.kind === 'refresh')
      operator.request(via, { kind: 'cleanup', resource: command.service, refresh: true, origin });
    else if ('node' in command)
      operator.edit(via, (draft) =>
        setNodeSwitch(draft, command.node, 'standby', command.kind === 'standby'),
      );
    else if (command.kind === 'ticket-grant') changeTicket({ granted: 'true', expires: null });
    else
      changeTicket({ expires: String(Math.floor((this.world.host(via).wallMs() + TICKET_LIFE_MS) / 1000)) });
  }

  kill({ id, node }: Instance): void {
    this.note(`fault: ${id} is killed on ${node}`);
    this.world.services.get(node)?.crash(id);
    if (id !== PROMOTED_DATABASE) this.#unnoticed.add({ id, node });
  }

  startByHand({ id, node }: Instance): void {
    if (this.world.isOn(node)) this.world.services.get(node)?.arrived(id);
  }

  setStartable(instance: Instance, isStartable: boolean): void {
    this.note(`${instance.id} ${isStartable ? 'can' : 'cannot'} start on ${instance.node}`);
    if (isStartable) this.#unstartable.delete(instance);
    else this.#unstartable.add(instance);
  }

  breakAgent(node: string, agent: string, running: readonly Instance[]): void {
    this.note(`fault: the agent ${agent} is broken on ${node}`);
    this.world.services.get(node)?.brokenAgents.add(agent);
    for (const each of running) if (each.id !== PROMOTED_DATABASE) this.#unnoticed.add(each);
  }

  cutOff(node: string): void {
    const { world } = this;
    this.note(`fault: ${node} and its fence device are cut off`);
    world.observeQuorum();
    for (const other of this.nodes.filter((each) => each !== node)) {
      world.network.setCut(node, other, 0, true);
      world.network.setCut(other, node, 0, true);
    }
    world.fencing.dead.add(deviceAddressOf(node));
    world.fencing.faults = { ...world.fencing.faults, outOfReach: new Set([node]) };
    world.observeQuorum();
  }

  powerOff(node: string): void {
    this.world.broken.add(node);
    this.world.powerOff(node, 'switched off');
  }

  boot(node: string): void {
    this.world.broken.delete(node);
    this.world.boot(node);
  }

  /** Reports what an agent is about to do. Returns an exit code if it fails instead. */
  #execute(node: string, { operation, resource: id }: AgentRun): number | undefined {
    const arrives = operation === 'start' || operation === 'migrate_from';
    if (arrives && this.#unstartable.has({ id, node })) {
      this.#listener({ kind: 'start-failed', id, node });
      return OCF_ERROR;
    }
    if (operation === 'demote' && !this.runningOn(node).includes(id)) return OCF_NOT_RUNNING;
    const ended = [
      ...(id === DATABASE && (operation === 'demote' || operation === 'stop') ? [PROMOTED_DATABASE] : []),
      ...(operation === 'stop' ? [id] : []),
    ];
    for (const each of ended)
      if (this.runningOn(node).includes(each)) this.#listener({ kind: 'stopping', id: each, node });
    return undefined;
  }
}
