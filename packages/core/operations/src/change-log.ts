import type { CommandResult } from '@holdfast/protocol';

/** The changes since the last report, which the next report to the leader must contain. */
export class ChangeLog {
  readonly histories = new Set<string>();
  readonly removed = new Set<string>();
  results: CommandResult[] = [];
  /** Whether something happened that no command requested. */
  unsolicited = false;
  /** Whether to send a report even if nothing changed. */
  forced = false;

  /** Callback for every history that changes or is removed, whether or not it has been reported. */
  readonly #note: (resource: string) => void;

  constructor(note: (resource: string) => void) {
    this.#note = note;
  }

  changed(resource: string): void {
    this.histories.add(resource);
    this.#note(resource);
  }

  dropped(resource: string): void {
    this.histories.delete(resource);
    this.removed.add(resource);
    this.#note(resource);
  }

  get empty(): boolean {
    return (
      !this.forced && !this.unsolicited && this.histories.size + this.removed.size + this.results.length === 0
    );
  }

  clear(): void {
    this.histories.clear();
    this.removed.clear();
    this.results = [];
    this.unsolicited = false;
    this.forced = false;
  }
}
