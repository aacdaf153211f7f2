import { type Action, ActionFlag } from './action.ts';
import type { ResourceInstance } from './resource-instance.ts';

/**
 * Counts the members of a group whose action for a task is required or unrunnable. The counts are updated
 * incrementally, because a group's pseudo-actions are evaluated again whenever one member changes.
 */
export class MemberTally {
  /** Number of members without an action for the task. */
  readonly missing: number;
  #required = 0;
  #unrunnable = 0;
  /** Change clock time at which `anyNeeded` or `anyImpossible` last changed. */
  changedAt = 0;

  constructor(group: ResourceInstance, task: string) {
    let missing = 0;
    for (const member of group.children) {
      const own = newestAction(member, task);
      if (own === undefined) missing++;
      else this.#count(own.flags, 1);
    }
    this.missing = missing;
  }

  get anyNeeded(): boolean {
    return this.#required > 0;
  }

  get anyImpossible(): boolean {
    return this.#unrunnable > 0;
  }

  /** Updates the counts after the flags of a member's action have changed. */
  update(action: Action, flagsBefore: number, now: number): void {
    const { resource } = action;
    if (resource === undefined || newestAction(resource, action.task) !== action) return;
    const { anyNeeded, anyImpossible } = this;
    this.#count(flagsBefore, -1);
    this.#count(action.flags, 1);
    if (anyNeeded !== this.anyNeeded || anyImpossible !== this.anyImpossible) this.changedAt = now;
  }

  #count(flags: number, by: number): void {
    if ((flags & ActionFlag.optional) === 0) this.#required += by;
    if ((flags & ActionFlag.runnable) === 0) this.#unrunnable += by;
  }
}

function newestAction(member: ResourceInstance, task: string): Action | undefined {
  return member.actionsByKey.get(member.key(task))?.at(-1);
}
