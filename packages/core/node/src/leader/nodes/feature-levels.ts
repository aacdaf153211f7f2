import { awaitedForMigration, commonFeatureLevel, isBelowFloor } from '@holdfast/cluster-state';
import type { Hello } from '@holdfast/protocol';
import { STRICT_DEFAULT_LEVEL } from '@holdfast/replication';
import type { Uses } from '../../node-context.ts';
import { WAITS } from '../../waits.ts';
import { migrationCommands } from './migration.ts';
import { recordModes } from './recorded-modes.ts';

type Context = Uses<'options' | 'outbox' | 'replica' | 'waits' | 'wallMs'>;

/** Raises the cluster's feature level once every node supports a newer one (S14). */
export class FeatureLevels {
  readonly #context: Context;
  /** The level whose log entry is in flight, or 0. */
  #proposed = 0;
  /** Incarnations that were refused, so that each is logged only once. */
  readonly #refused = new Set<string>();

  constructor(context: Context) {
    this.#context = context;
  }

  /** Returns true if a node's version is too old for admission. The node finds out when it reads the log. */
  refuses(node: string, { featureLevel, incarnation }: Hello): boolean {
    const { replica, outbox } = this.#context;
    const needed = isBelowFloor(replica.state) ? replica.featureLevel : replica.state.featureLevel;
    if (featureLevel >= needed) return false;
    const key = `${node}/${incarnation}`;
    if (this.#refused.has(key)) return true;
    this.#refused.add(key);
    const fields = { node, incarnation, code: 'MEMBER_TOO_OLD', level: featureLevel, needed };
    outbox.log(
      'warn',
      'member-refused',
      `${node} supports feature level ${featureLevel}, but the cluster requires ${needed}`,
      fields,
    );
    return true;
  }

  advance(): void {
    const { replica, outbox, options, waits, wallMs } = this.#context;
    const { state, featureLevel } = replica;
    const members = [...state.members.values()];
    const isMigration = isBelowFloor(state);
    const awaited = awaitedForMigration(state, featureLevel);
    for (const { name } of awaited) waits.lasts(WAITS.migration, name);
    if (awaited.length > 0) return;
    // A node that left may restart before it is upgraded, so it holds back a level that the others can do without.
    const ofLeft = members
      .filter(({ status }) => status === 'left' && !isMigration)
      .map((each) => each.featureLevel);
    // A leader never proposes a level that it does not support itself.
    const level = Math.min(commonFeatureLevel(members), featureLevel, ...ofLeft);
    if (level <= Math.max(state.featureLevel, this.#proposed)) return;
    this.#proposed = level;
    const becomesStrict = state.featureLevel < STRICT_DEFAULT_LEVEL && level >= STRICT_DEFAULT_LEVEL;
    const modes = becomesStrict ? recordModes(state, options.name, wallMs) : [];
    const steps = isMigration ? migrationCommands(replica) : [];
    replica.propose([...modes, { kind: 'featureLevel', level }, ...steps], () => {
      this.#proposed = 0;
      if (state.featureLevel === level)
        outbox.log('info', 'feature-level', `the cluster is now at feature level ${level}`, { level });
    });
  }
}
