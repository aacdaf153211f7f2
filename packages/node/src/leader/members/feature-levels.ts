import type { Hello } from '@holdfast/protocol';
import type { NodeContext } from '../../node-context.ts';
import { commonFeatureLevel } from '../../replicated/member-record.ts';

/** The leader's care for the level the cluster works at (S14): raised once every member speaks a newer one. */
export class FeatureLevels {
  readonly #context: NodeContext;
  /** Is on its way into the log. */
  #proposed = 0;
  /** Lives that were refused, each told once. */
  readonly #refused = new Set<string>();

  constructor(context: NodeContext) {
    this.#context = context;
  }

  /** True if a member is too old to be admitted. The log tells it so, as soon as it reads that far. */
  refuses(node: string, { featureLevel, incarnation }: Hello): boolean {
    const { replica, outbox } = this.#context;
    const needed = replica.state.featureLevel;
    if (featureLevel >= needed) return false;
    const life = `${node}/${incarnation}`;
    if (this.#refused.has(life)) return true;
    this.#refused.add(life);
    const fields = { node, incarnation, code: 'MEMBER_TOO_OLD', level: featureLevel, needed };
    outbox.log(
      'warn',
      'member-refused',
      `${node} speaks feature level ${featureLevel}, not ${needed}`,
      fields,
    );
    return true;
  }

  advance(): void {
    const { replica, outbox } = this.#context;
    const { state, featureLevel } = replica;
    const members = [...state.members.values()];
    // One that left may come back as it was, restarted before its turn to be upgraded: only its removal ends that.
    const ofLeft = members.filter(({ status }) => status === 'left').map((each) => each.featureLevel);
    // A leader produces nothing it does not speak itself.
    const level = Math.min(commonFeatureLevel(members), featureLevel, ...ofLeft);
    if (level <= Math.max(state.featureLevel, this.#proposed)) return;
    this.#proposed = level;
    replica.propose([{ kind: 'featureLevel', level }], () => {
      this.#proposed = 0;
      if (state.featureLevel === level)
        outbox.log('info', 'feature-level', `the cluster works at level ${level}`, { level });
    });
  }

  /** Members that keep the cluster from a level that its leader speaks, for the status. */
  static laggards({ state, featureLevel }: Pick<NodeContext['replica'], 'state' | 'featureLevel'>): string[] {
    if (state.featureLevel >= featureLevel) return [];
    return [...state.members.values()]
      .filter(({ status, featureLevel: level }) => status !== 'new' && level < featureLevel)
      .map(({ name }) => name);
  }
}
