import type { MembershipEvent } from '../../src/index.ts';
import { World } from '../support/world.ts';

/** The state of one test script: its simulated cluster and its output lines. */
export class Context {
  lines: string[] = [];
  #current: World | undefined;
  #shown = 0;

  get world(): World {
    if (this.#current === undefined) throw new Error('a script begins with "members"');
    return this.#current;
  }

  createWorld(names: readonly string[], links: readonly string[]): void {
    this.#current = new World(names, links);
  }

  /** Prints the events that have occurred since the last call. */
  showEvents(): void {
    const { seen } = this.world;
    for (const { atMs, by, event } of seen.slice(this.#shown)) {
      this.lines.push(`  ${String(Math.round(atMs)).padStart(6)}  ${by}: ${describeEvent(event)}`);
    }
    this.#shown = seen.length;
  }
}

/** A command of the test script language. Each command is in its own file. */
export interface Command {
  readonly name: string;
  /** Usage line and description. */
  readonly help: string;
  run(context: Context, args: readonly string[]): void;
}

/** Returns the argument at index `at`, or throws an error that names the missing argument. */
export function argumentAt(args: readonly string[], at: number, what: string): string {
  const found = args[at];
  if (found === undefined) throw new Error(`${what} is missing`);
  return found;
}

function describeEvent(event: MembershipEvent): string {
  switch (event.type) {
    case 'peer-suspected':
      return `suspects ${event.peer}, silent for ${Math.round(event.silentMs)} ms`;
    case 'peer-silent':
      return `tolerates the silence of ${event.peer}`;
    case 'peer-unreachable':
      return `reaches ${event.peer} only through ${event.via}`;
    case 'peer-lost':
      return `has lost ${event.peer}, silent for ${Math.round(event.silentMs)} ms`;
    case 'peer-alive':
      return `${event.peer} is alive (was ${event.before}), incarnation ${event.incarnation}`;
    case 'peer-left':
      return `${event.peer} has left`;
    case 'peer-restarted':
      return `${event.peer} was restarted: ${event.previousIncarnation}, now ${event.incarnation}`;
    case 'peer-health-changed':
      return `${event.peer} says of itself: ${event.health}`;
    case 'peer-progress-changed':
      return `${event.peer} reports a change in its progress`;
    case 'link-up':
    case 'link-down':
      return `${event.link} to ${event.peer} is ${event.type === 'link-up' ? 'up' : 'down'}`;
    case 'own-health-changed':
      return `says of itself: ${event.health}${event.health === 'late' ? ` by ${Math.round(event.lateMs)} ms` : ''}`;
  }
}
