import { isLockable, shutdownLocks } from '@holdfast/cluster-state';
import type { TransitionSchedule } from '@holdfast/planning';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import type { Uses } from '../../node-context.ts';

type Context = Uses<'replica' | 'wallMs'>;

/** Returns the command that locks the resources of a node that begins to shut down, if they are to be locked. */
export function lockCommands({ replica, wallMs }: Context, node: string): ReplicatedCommand[] {
  const { state, facts } = replica;
  if (!facts.value('shutdown-lock') || state.stopAll) return [];
  const resources = [...state.ownershipRecords.heldAt(node)].filter((id) => isLockable(facts, id));
  const sinceSeconds = Math.floor(wallMs / 1000);
  return resources.length === 0 ? [] : [{ kind: 'shutdownLocks', node, resources, sinceSeconds }];
}

/** Returns the command that ends a node's locks on the selected resources, if it has any. */
export function unlockCommands(
  { replica }: Context,
  node: string,
  isSelected: (resource: string) => boolean,
): ReplicatedCommand[] {
  const locks = replica.state.members.get(node)?.locks ?? [];
  const resources = locks.map(({ resource }) => resource).filter(isSelected);
  return resources.length === 0 ? [] : [{ kind: 'shutdownLocks', node, resources }];
}

/** Removes the shutdown locks that have served their purpose, so that none can come into effect again. */
export class ShutdownLocks {
  readonly #context: Context;
  readonly #schedule: TransitionSchedule;
  #isProposing = false;

  constructor(context: Context, schedule: TransitionSchedule) {
    this.#context = context;
    this.#schedule = schedule;
  }

  /** @param isQuiet no transition is due, so a node that has rejoined has had its chance to start its resources */
  advance(isQuiet: boolean): void {
    const { replica, wallMs } = this.#context;
    const { state, facts } = replica;
    if (!isQuiet || this.#isProposing) return;
    const locking = [...state.members.values()].filter(({ locks }) => locks?.length);
    if (locking.length === 0) return;
    const needed = new Set(
      shutdownLocks(state, facts, wallMs)
        .filter(({ member }) => member.leaving || !member.probed)
        .map(({ member, resource }) => `${member.name} ${resource}`),
    );
    const commands = locking.flatMap(({ name }) =>
      unlockCommands(this.#context, name, (resource) => !needed.has(`${name} ${resource}`)),
    );
    if (commands.length === 0) return;
    this.#isProposing = true;
    replica.propose(commands, (outcomes) => {
      this.#isProposing = false;
      if (outcomes !== null) this.#schedule.invalidateAndRetry('a shutdown lock has ended');
    });
  }
}
