/** The log, the counters and the violations of one run. */
export class RunReport {
  readonly episodes: string[] = [];
  readonly violations: string[] = [];
  readonly #counts = new Map<string, number>();
  readonly #name: string;

  constructor(name: string) {
    this.#name = name;
  }

  log(message: string): void {
    // Write to stdout directly, because Vitest adds a heading to each `console.log`.
    process.stdout.write(`${new Date().toISOString()} ${this.#name}: ${message}\n`);
  }

  count(what: string, amount = 1): void {
    this.#counts.set(what, (this.#counts.get(what) ?? 0) + amount);
  }

  /** Records a violation. The run continues, so that one long run shows all of them. */
  violate(message: string): void {
    this.violations.push(`${this.episodes.at(-1) ?? 'start'}: ${message}`);
    this.log(`VIOLATION: ${message}`);
  }

  summary(): string {
    const lines = [...this.#counts].map(([what, count]) => `  ${what}: ${count}`).sort();
    return [`${this.episodes.length} episodes, ${this.violations.length} violations`, ...lines].join('\n');
  }
}
