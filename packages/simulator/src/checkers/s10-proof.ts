import type { Report } from './finding.ts';

/** S10: when a fencing confirmation is committed, the incarnation that it names is really dead. */
export class ProofChecker {
  readonly #livingIncarnation: (host: string) => number | undefined;
  readonly #identityOf: (host: string) => string | undefined;
  /** Peer id of each admitted incarnation, by `node#incarnation`. A replaced machine restarts the numbering. */
  readonly #acknowledged = new Map<string, string | undefined>();
  readonly #runsAnything: (host: string) => boolean;
  readonly #report: Report;
  proofs = 0;

  constructor(options: {
    livingIncarnation: (host: string) => number | undefined;
    /** Returns the peer id of the machine that currently has this node name. */
    identityOf: (host: string) => string | undefined;
    /** Returns true if an exclusive resource is active on the host. */
    runsAnything: (host: string) => boolean;
    report: Report;
  }) {
    this.#livingIncarnation = options.livingIncarnation;
    this.#identityOf = options.identityOf;
    this.#runsAnything = options.runsAnything;
    this.#report = options.report;
  }

  admitted(node: string, incarnation: number): void {
    this.#acknowledged.set(`${node}#${incarnation}`, this.#identityOf(node));
  }

  committed(proof: {
    readonly target: string;
    readonly targetIncarnation: number;
    readonly method: string;
  }): void {
    this.proofs++;
    const living = this.#livingIncarnation(proof.target);
    if (living !== proof.targetIncarnation) return;
    // A replacement machine can reach the same incarnation number. The proof is then about the old one and is valid.
    const identity = this.#acknowledged.get(`${proof.target}#${living}`);
    if (identity !== undefined && identity !== this.#identityOf(proof.target)) return;
    // Not a violation: a node with no lease and no exclusive resource may keep petting its watchdog (rule 11). Nothing
    // is recovered from it, it may start nothing, and it exits once it learns of the fencing confirmation.
    if (proof.method === 'watchdog' && !this.#runsAnything(proof.target)) return;
    this.#report(
      'S10-proof',
      `${proof.target} is said to be proven gone (${proof.method}) in life ${living}, which goes on`,
    );
  }
}
