import type { AgentRun } from '@holdfast/ports';
import type { Barrier, Command } from '@holdfast/protocol';
import type { SimulatedHost } from '../world/host.ts';
import { serviceOf } from '../world/service-name.ts';
import type { Report } from './finding.ts';

/** The term and transition to which a command belongs. */
export interface CommandStamp {
  readonly term: number;
  readonly transition: number;
}

interface ReceivedCommands {
  readonly generation: number;
  newest: CommandStamp;
  readonly commands: Map<string, CommandStamp>;
}

/**
 * S6, second half: a node never executes a start command older than the newest command or barrier it has received. A
 * node that was leader in this incarnation is exempt, because its commands to itself are not visible as messages.
 */
export class StaleCommandChecker {
  readonly #hosts = new Map<string, ReceivedCommands>();
  readonly #led = new Set<string>();
  readonly #report: Report;

  constructor(report: Report) {
    this.#report = report;
  }

  leads(host: string, generation: number): void {
    this.#led.add(`${host}#${generation}`);
  }

  delivered({ name, generation, node }: SimulatedHost, part: Barrier | Command): void {
    if (part.kind === 'barrier') {
      this.#advance(name, generation, part);
      return;
    }
    const { action, token } = part;
    if (token.incarnation !== node?.inspect().incarnation) return;
    const received = this.#advance(name, generation, token);
    if (!isOlder(token, received.newest))
      received.commands.set(`${serviceOf(action.resource?.id ?? '')}_${action.operation}`, token);
  }

  /** Returns the term and transition of the latest command that authorizes an agent run on a host. */
  commandFor(host: string, generation: number, run: AgentRun): CommandStamp | undefined {
    const received = this.#hosts.get(host);
    return received?.generation === generation
      ? received.commands.get(`${run.resource}_${run.operation}`)
      : undefined;
  }

  executed(host: string, generation: number, run: AgentRun): void {
    if (this.#led.has(`${host}#${generation}`)) return;
    const received = this.#hosts.get(host);
    const order = this.commandFor(host, generation, run);
    if (!received || !order) {
      this.#report('S6-obedience', `${host} runs ${run.operation} of ${run.resource} without an order`);
    } else if (isOlder(order, received.newest)) {
      const was = `${order.term}.${order.transition}`;
      const now = `${received.newest.term}.${received.newest.transition}`;
      this.#report('S6-obedience', `${host} runs ${run.operation} of ${run.resource} of ${was} after ${now}`);
    }
  }

  #advance(host: string, generation: number, mark: CommandStamp): ReceivedCommands {
    let received = this.#hosts.get(host);
    if (received?.generation !== generation) {
      received = { generation, newest: { term: 0, transition: 0 }, commands: new Map() };
      this.#hosts.set(host, received);
    }
    if (isOlder(received.newest, mark)) received.newest = { term: mark.term, transition: mark.transition };
    return received;
  }
}

function isOlder(a: CommandStamp, b: CommandStamp): boolean {
  return a.term < b.term || (a.term === b.term && a.transition < b.transition);
}
