import type { Report } from './finding.ts';

/** S9: a restarted node executes no start before the replicated state has admitted its new incarnation. */
export class ZeroAuthorityChecker {
  readonly #admitted = new Map<string, number>();
  readonly #report: Report;

  constructor(report: Report) {
    this.#report = report;
  }

  admit(host: string, incarnation: number): void {
    if (incarnation > (this.#admitted.get(host) ?? 0)) this.#admitted.set(host, incarnation);
  }

  startCommanded(host: string, incarnation: number, resource: string): void {
    const known = this.#admitted.get(host) ?? 0;
    if (incarnation > known) {
      this.#report(
        'S9-zero-authority',
        `start of ${resource} on ${host} in incarnation ${incarnation}, admitted is ${known}`,
      );
    }
  }
}
