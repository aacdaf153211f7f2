import type { Report } from './finding.ts';

/** The real state of the hosts. */
interface Hosts {
  livingIncarnation(host: string): number | undefined;
  /** Returns the peer id of the machine that currently has this node name. */
  identityOf(host: string): string | undefined;
  /** Returns the number of the host's current boot, or undefined while it is off. */
  bootOf(host: string): number | undefined;
  servicesOn(host: string): readonly string[];
}

/**
 * S10: when a fencing confirmation is committed, the host has been reset or is off. Failing that, it runs nothing, and
 * the incarnation that the confirmation names is dead.
 */
export class ConfirmationChecker {
  readonly #hosts: Hosts;
  /** Peer id of each admitted incarnation, by `node#incarnation`. A replaced machine restarts the numbering. */
  readonly #acknowledged = new Map<string, string | undefined>();
  /** Each node's last admitted incarnation, and its boot if it lived until the admission. */
  readonly #newest = new Map<string, { incarnation: number; boot: number | undefined }>();
  readonly #report: Report;
  confirmations = 0;

  constructor(options: Hosts & { report: Report }) {
    this.#hosts = options;
    this.#report = options.report;
  }

  admitted(node: string, incarnation: number): void {
    const hosts = this.#hosts;
    this.#acknowledged.set(`${node}#${incarnation}`, hosts.identityOf(node));
    const boot = hosts.livingIncarnation(node) === incarnation ? hosts.bootOf(node) : undefined;
    this.#newest.set(node, { incarnation, boot });
  }

  committed(confirmation: {
    readonly target: string;
    readonly targetIncarnation: number;
    readonly method: string;
    readonly wasReset?: boolean;
  }): void {
    this.confirmations++;
    const hosts = this.#hosts;
    const { target, targetIncarnation, method } = confirmation;
    const claim = `incarnation ${targetIncarnation} of ${target} is confirmed as fenced (${method})`;
    const newest = this.#newest.get(target);
    const services = hosts.servicesOn(target);
    const isSameBoot =
      newest?.incarnation === targetIncarnation &&
      newest.boot !== undefined &&
      newest.boot === hosts.bootOf(target);
    if (isSameBoot && (services.length > 0 || confirmation.wasReset))
      this.#report(
        'S10-proof',
        `${claim}, but its host was not reset and runs ${services.join() || 'nothing'}`,
      );
    // A node that has no lease and runs nothing may keep feeding its watchdog (rule 11). It may start nothing, and it
    // exits once it learns of the fencing confirmation.
    if (method === 'watchdog' || hosts.livingIncarnation(target) !== targetIncarnation) return;
    // A replacement machine can reach the same incarnation number. The confirmation then applies to the old one.
    const identity = this.#acknowledged.get(`${target}#${targetIncarnation}`);
    if (identity === undefined || identity === hosts.identityOf(target))
      this.#report('S10-proof', `${claim}, but is alive`);
  }
}
