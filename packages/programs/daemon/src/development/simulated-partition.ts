import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { FrameFilter } from '../driver/envelope-port.ts';

/**
 * The peers whose frames a development daemon drops. They are stored in a file so that, like a cut cable, the fault
 * persists after the node is fenced and reboots.
 */
export class DroppedPeers implements FrameFilter {
  readonly #path: string;
  #names: ReadonlySet<string>;

  constructor(stateDir: string) {
    this.#path = join(stateDir, 'dropped-peers.json');
    this.#names = new Set(readNames(this.#path));
  }

  drops(peer: string): boolean {
    return this.#names.has(peer);
  }

  set(names: readonly string[]): void {
    this.#names = new Set(names);
    writeFileSync(this.#path, JSON.stringify(names));
  }
}

/** The filter used in production, which drops nothing. */
export const NO_FILTER: FrameFilter = { drops: () => false };

function readNames(path: string): string[] {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as string[];
  } catch {
    return [];
  }
}
