import type { AgentRun } from '@holdfast/ports';
import type { Barrier, Command } from '@holdfast/protocol';
import type { SimulatedHost } from '../world/host.ts';
import { serviceOf } from '../world/service-name.ts';
import type { Report } from './finding.ts';

/** The term and transition to which a command belongs. */
export interface Mark {
  readonly term: number;
  readonly transition: number;
}

interface Obeyed {
  readonly life: number;
  newest: Mark;
  readonly commands: Map<string, Mark>;
}

/**
 * S6, second half: a node never executes a start command older than the newest command or barrier it has received. A
 * node that was leader in this incarnation is exempt, because its commands to itself are not visible as messages.
 */
export class ObedienceChecker {
  readonly #hosts = new Map<string, Obeyed>();
  readonly #led = new Set<string>();
  readonly #report: Report;

  constructor(report: Report) {
    this.#report = report;
  }

  leads(host: string, life: number): void {
    this.#led.add(`${host}#${life}`);
  }

  /** Records a barrier or command that has reached a node. */
  delivered({ name, life, node }: SimulatedHost, part: Barrier | Command): void {
    if (part.kind === 'barrier') {
      this.#obey(name, life, part);
      return;
    }
    const { action, token } = part;
    if (token.incarnation !== node?.inspect().incarnation) return;
    const obeyed = this.#obey(name, life, token);
    if (!isOlder(token, obeyed.newest))
      obeyed.commands.set(`${serviceOf(action.resource?.id ?? '')}_${action.operation}`, token);
  }

  /** Returns the term and transition of the latest command that authorizes an agent run on a host. */
  orderOf(host: string, life: number, run: AgentRun): Mark | undefined {
    const obeyed = this.#hosts.get(host);
    return obeyed?.life === life ? obeyed.commands.get(`${run.resource}_${run.operation}`) : undefined;
  }

  executed(host: string, life: number, run: AgentRun): void {
    if (this.#led.has(`${host}#${life}`)) return;
    const obeyed = this.#hosts.get(host);
    const order = this.orderOf(host, life, run);
    if (!obeyed || !order) {
      this.#report('S6-obedience', `${host} runs ${run.operation} of ${run.resource} without an order`);
    } else if (isOlder(order, obeyed.newest)) {
      const was = `${order.term}.${order.transition}`;
      const now = `${obeyed.newest.term}.${obeyed.newest.transition}`;
      this.#report('S6-obedience', `${host} runs ${run.operation} of ${run.resource} of ${was} after ${now}`);
    }
  }

  #obey(host: string, life: number, mark: Mark): Obeyed {
    let obeyed = this.#hosts.get(host);
    if (obeyed?.life !== life) {
      obeyed = { life, newest: { term: 0, transition: 0 }, commands: new Map() };
      this.#hosts.set(host, obeyed);
    }
    if (isOlder(obeyed.newest, mark)) obeyed.newest = { term: mark.term, transition: mark.transition };
    return obeyed;
  }
}

function isOlder(a: Mark, b: Mark): boolean {
  return a.term < b.term || (a.term === b.term && a.transition < b.transition);
}
