import type { Configuration } from '@holdfast/model';
import { serviceOf } from '../world/service-name.ts';
import { allowStopOf, edit } from './commands.ts';
import { primitiveIds } from './configured-services.ts';
import {
  type EventOdds,
  type EventPair,
  FAULT_ODDS,
  type FaultName,
  PROCEDURE_ODDS,
  type ProcedureName,
} from './event-odds.ts';
import { FAULTS } from './faults.ts';
import { type Script, spawn, waitFor } from './script.ts';
import type { Site } from './site.ts';

/** An operator task. It calls `faultPoint` on the episode wherever a fault would be most harmful. */
export type Procedure = (site: Site, episode: Episode) => Script;

const MAX_DURATION_MS = 900_000;

function draw<Name extends string>(site: Site, odds: Readonly<Record<Name, EventOdds>>): Name {
  const weighted = (Object.keys(odds) as Name[]).flatMap((name) => {
    const { needs, worstFeature } = odds[name];
    const weight =
      odds[name].weight * (worstFeature !== undefined && site.features.has(worstFeature) ? 3 : 1);
    return needs === undefined || site.features.has(needs) ? Array.from({ length: weight }, () => name) : [];
  });
  return site.random.pick(weighted);
}

/** One or two operator procedures on a settled cluster, usually with a fault timed to disrupt them. */
export class Episode {
  /** The configurations at the start of this and the earlier episodes. */
  readonly versions: readonly Configuration[];
  readonly #site: Site;
  readonly #active: ProcedureName[] = [];
  #pendingFault: FaultName | undefined;
  /** Whether the fault was chosen for the first procedure, and so is injected at the first opportunity. */
  #isAimed = false;
  #procedures = 0;
  #fault: { readonly isDone: () => boolean } | undefined;

  constructor(site: Site, versions: readonly Configuration[]) {
    this.#site = site;
    this.versions = versions;
  }

  get hasFault(): boolean {
    return this.#pendingFault !== undefined || this.#fault !== undefined;
  }

  /** Whether there is only one procedure, and no fault has been injected yet. */
  get isUndisturbed(): boolean {
    return this.#procedures === 1 && this.#fault === undefined;
  }

  /** Runs the episode. `pair` names a procedure and a fault to use instead of random ones. */
  *run(procedures: Readonly<Record<ProcedureName, Procedure>>, pair?: EventPair): Script {
    const site = this.#site;
    const first = pair?.procedure ?? draw(site, PROCEDURE_ODDS);
    const names = [first];
    const aimed = pair?.fault ?? (site.random.chance(0.5) ? PROCEDURE_ODDS[first].worstFault : undefined);
    this.#isAimed = aimed !== undefined;
    this.#pendingFault = aimed ?? (site.random.chance(0.7) ? draw(site, FAULT_ODDS) : undefined);
    if (site.random.chance(0.2)) names.push(draw(site, PROCEDURE_ODDS));
    this.#procedures = names.length;
    const running = [];
    for (const name of new Set(names)) {
      site.world.note(`procedure: ${name}`);
      running.push(spawn(site.world.queue, this.perform(name, procedures[name](site, this))));
      yield site.random.integer(0, 2000);
    }
    for (const { isDone } of running) yield* waitFor(isDone, MAX_DURATION_MS);
    yield* this.awaitFault(site.random.pick(site.hosts));
  }

  /** Runs a procedure, possibly nested in another, and records it for coverage. */
  *perform(name: ProcedureName, steps: Script): Script {
    this.#site.coverage.record(name);
    this.#active.push(name);
    yield* steps;
    this.#active.splice(this.#active.indexOf(name), 1);
  }

  /** Marks a point at which a fault on `host` or the leader is most harmful, and usually injects the pending fault. */
  *faultPoint(host: string): Script {
    if (this.#isAimed || this.#site.random.chance(0.7)) yield* this.#injectFault(host);
  }

  /** Injects the fault if it is still pending, and waits until it is over. */
  *awaitFault(host: string): Script {
    yield* this.#injectFault(host);
    if (this.#fault) yield* waitFor(this.#fault.isDone, MAX_DURATION_MS);
  }

  /** Restores a configuration as `configure restore` does, keeping the counters of the write workload. */
  *restore(version: Configuration): Script {
    const site = this.#site;
    yield* edit(site, 'restore an earlier configuration', (draft) => {
      const present = draft.configuration();
      const restored = primitiveIds(version);
      for (const id of primitiveIds(present)) if (!restored.includes(id)) allowStopOf(site, serviceOf(id));
      // A member that is restored to a group may force the group to move.
      if (restored.length !== primitiveIds(present).length)
        for (const first of ['vip', 'mount']) allowStopOf(site, first);
      draft.resetTo({ ...version, resourceDefaults: present.resourceDefaults });
    });
  }

  *#injectFault(exposed: string): Script {
    const site = this.#site;
    const name = this.#pendingFault;
    if (name === undefined) return;
    this.#pendingFault = undefined;
    const host = site.random.pick([
      exposed,
      exposed,
      exposed,
      site.leader() ?? exposed,
      site.random.pick(site.hosts),
    ]);
    yield site.random.pick([0, 5, 30, 200]);
    site.world.note(`fault: ${name} at ${host}`);
    site.coverage.record(name, this.#active);
    this.#fault = spawn(site.world.queue, FAULTS[name](site, host));
  }
}
