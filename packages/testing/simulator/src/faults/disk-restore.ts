import type { StoredState } from '@holdfast/ports';
import type { World } from '../world/world.ts';

/** Downtime before the restart with the old disk, long enough for peers to persist the node's term and index. */
const SPREAD_MS = 1500;
const POLL_MS = 1000;

/** Callbacks that coordinate a disk restore with other faults. */
export interface RestoreHooks {
  /** Returns true if a store may be lost now and still leave a majority that can readmit the node. */
  readonly mayStrike: () => boolean;
  /** Called with true when the daemon is killed, and false once it recovers. Meanwhile no other store may be lost. */
  readonly struck: (since: boolean) => void;
  /** Called when the daemon has exited because its store is outdated, so that the operator replaces it. */
  readonly outdated: () => void;
}

/**
 * Tests rule 16 by rolling a node's disk back to a backup from this or an earlier incarnation. This is done only if
 * every other voter is up and has persisted the node's term and acknowledged index, since otherwise no protocol could
 * detect the rollback.
 */
export class DiskRestore {
  readonly #world: World;
  readonly #name: string;

  constructor(world: World, name: string) {
    this.#world = world;
    this.#name = name;
  }

  start(ageMs: number, hooks: RestoreHooks): void {
    const world = this.#world;
    const name = this.#name;
    const host = world.host(name);
    const { peerId } = host;
    // Skip an empty disk (see `replaceDisk`) and a sole voter, which has no peer that could detect a rollback.
    if ((host.node?.inspect().voters.length ?? 0) < 2) return;
    const backup = host.disk.load();
    const { admitted } = host;
    world.queue.after(ageMs, () => {
      // The node's term and index (`pledge`) are known only once synced, so skip the fault while a write is in flight.
      const pledge = host.node?.inspect().pledge;
      if (!pledge || host.paused || host.peerId !== peerId || !hooks.mayStrike()) return;
      world.observeQuorum();
      const { incarnation } = host.node?.inspect() ?? { incarnation: 0 };
      hooks.struck(true);
      host.terminateDaemon('killed', false);
      world.queue.after(SPREAD_MS, () => {
        const isKnown = this.#isKnown(incarnation, pledge) && this.#knowsAnyone(admitted);
        if (isKnown && !host.node && host.peerId === peerId) this.#restore(backup);
        world.startDaemon(name);
        this.#watch(hooks);
      });
    });
  }

  #restore(backup: StoredState): void {
    const world = this.#world;
    const name = this.#name;
    const host = world.host(name);
    world.note(`${name}: an old copy of the store is restored`);
    host.disk.restore(backup);
    world.services.get(name)?.dynamicResources.storeLost();
    // Make the log checker forget this node's history, because its term and index have legitimately gone back.
    world.checkers.log.wiped(name);
    world.checkers.losing.storeLost(name);
  }

  /** Returns true if every other voter is up and has persisted this incarnation and at least this term and index. */
  #isKnown(incarnation: number, pledge: { readonly term: number; readonly index: number }): boolean {
    const world = this.#world;
    const name = this.#name;
    for (const [other, { voter }] of world.design.roles) {
      if (!voter || other === name) continue;
      const known = world.host(other).node?.inspect().remembered.get(name);
      if (known?.incarnation !== incarnation || known.peerId !== world.host(name).peerId) return false;
      const { term = 0, index = 0 } = known.pledge ?? {};
      if (term < pledge.term || (term === pledge.term && index < pledge.index)) return false;
    }
    return true;
  }

  /** Returns true if the backup admits a current voter. Otherwise the restored node could connect to no peer. */
  #knowsAnyone(admitted: ReadonlySet<string>): boolean {
    const world = this.#world;
    const name = this.#name;
    return [...world.design.roles].some(
      ([other, { voter }]) => voter && other !== name && admitted.has(world.host(other).peerId),
    );
  }

  #watch(hooks: RestoreHooks): void {
    const world = this.#world;
    const name = this.#name;
    world.queue.after(POLL_MS, () => {
      const isBack = world.host(name).node?.inspect().authority === true;
      const isOutdated = world.isOutdated(name);
      if (isOutdated) hooks.outdated();
      if (isOutdated || isBack) hooks.struck(false);
      else this.#watch(hooks);
    });
  }
}
