import type {
  ConsensusEvent,
  Entry,
  Members,
  Message,
  PersistentState,
  Pledge,
  Refused,
  SoleVoterFacts,
} from '../../src/index.ts';
import { World } from '../support/world.ts';

/** The state of one test script: its simulated cluster and its output lines. */
export class Context {
  readonly world = new World();
  lines: string[] = [];
  showMessages = false;
  nextRead = 1;
  readonly backups = new Map<string, PersistentState>();
  readonly pledges = new Map<string, Pledge>();

  constructor() {
    const { world } = this;
    world.watcher = {
      sent: (from, to, message, lost) => {
        if (this.showMessages && message.type !== 'heartbeat' && message.type !== 'heartbeat-reply') {
          this.print(`${from} -> ${to}  ${describeMessage(message)}${lost ? '  (lost)' : ''}`);
        }
      },
      event: (member, event) => {
        const text = describeEvent(event);
        if (text !== undefined) this.print(`${member} ${text}`);
      },
      committed: (member, entries) =>
        this.print(`${member} applies ${entries.map(describeEntry).join(', ')}`),
      installed: (member, { index }) =>
        this.print(`${member} installs a snapshot of everything up to ${index}`),
      read: (member, { token, index }) =>
        this.print(
          `${member} answers read ${token}: ${index === undefined ? 'ask again' : `fit from ${index} on`}`,
        ),
    };
  }

  /** Appends a line of output, prefixed with the current time. */
  print(text: string): void {
    this.lines.push(`  ${String(Math.round(this.world.nowMs)).padStart(6)}  ${text}`);
  }

  /** Prints `done` if a request succeeded, or the reason why it was refused. */
  outcome(result: { readonly ok: boolean }, done: string): void {
    if (result.ok) this.print(done);
    else {
      const { reason, leader } = result as Refused;
      this.print(`refused: ${reason}${leader === undefined ? '' : `, ask ${leader}`}`);
    }
  }

  /** Makes a member try to become the sole voter, given these facts (rules 9 and 19). */
  becomeSoleVoter(name: string, facts: SoleVoterFacts): void {
    const { world } = this;
    try {
      const result = world.running(name).commitSoleVoter(facts, world.nowMs);
      this.outcome(result, result.ok ? `at ${result.index} in term ${result.term}` : '');
    } catch (error) {
      this.print(`stops: ${(error as Error).message}`);
    }
    world.settle(world.machine(name));
  }

  settleAll(): void {
    for (const machine of this.world.machines.values()) this.world.settle(machine);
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

function describeEntry(entry: Entry): string {
  if (entry.kind === 'command') return `${entry.index} "${entry.payload}"`;
  if (entry.kind === 'noop') return `${entry.index} (opens term ${entry.term})`;
  return `${entry.index} members ${describeMembers(entry.payload.members)}`;
}

export function describeMembers({ voters, learners, object }: Members): string {
  const names = voters.map(({ name, witness }) => `${name}${witness ? ' (witness)' : ''}`);
  const more = learners.length > 0 ? ` | ${learners.join(' ')}` : '';
  return `{${names.join(' ')}${more}}${object === undefined ? '' : ` with ${object.name}`}`;
}

function describeEvent(event: ConsensusEvent): string | undefined {
  switch (event.type) {
    case 'role-changed':
      return event.role === 'leader' ? `leads term ${event.term}` : `is ${event.role}, term ${event.term}`;
    case 'leader-changed':
      return undefined;
    case 'vote-refused':
      // The scripts show the reply.
      return undefined;
    case 'disk-hung':
      return 'has a hung disk and hands over';
    case 'quorum-lost':
      return 'hears no majority and steps down';
    case 'members-changed':
      return `works under ${describeMembers(event.members)} from ${event.index}`;
    case 'member-regressed':
      return `finds that ${event.member} has forgotten: it had acknowledged ${event.acknowledged}`;
    case 'transfer-ended':
      return event.outcome === 'handed-over'
        ? `hands over to ${event.to}`
        : `gives up handing over to ${event.to}`;
  }
}

function describeMessage(message: Message): string {
  const { type, term } = message;
  switch (message.type) {
    case 'pre-vote':
    case 'vote':
      return `${type} term ${term}, log ends ${message.lastTerm}:${message.lastIndex}`;
    case 'pre-vote-reply':
    case 'vote-reply':
      return `${type} term ${term}, ${message.granted ? 'yes' : 'no'}`;
    case 'append': {
      const entries = message.entries.map(describeEntry).join(', ');
      return `append term ${term} after ${message.previousTerm}:${message.previousIndex} [${entries}] commit ${message.commitIndex}`;
    }
    case 'append-reply':
      return `append-reply term ${term}, has ${message.matchIndex}`;
    case 'append-refusal':
      return `append-refusal term ${term} at ${message.previousIndex}, try ${message.hintTerm}:${message.hintIndex}`;
    case 'commit':
      return `commit term ${term} up to ${message.commitIndex}`;
    case 'snapshot-part':
      return `snapshot-part term ${term} up to ${message.index}, ${message.part + 1} of ${message.parts}`;
    case 'snapshot-part-reply':
      return `snapshot-part-reply term ${term}, has ${message.next} of ${message.index}`;
    default:
      return `${type} term ${term}`;
  }
}
