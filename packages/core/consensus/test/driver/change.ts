import type { MembershipChange } from '../../src/index.ts';
import { argumentAt, type Command } from './context.ts';

const types = ['add-learner', 'remove-learner', 'promote', 'demote'] as const;

export const change: Command = {
  name: 'change',
  help: 'change a promote d : asks a for one step of the member list;  change a object o : a witness object, or none',
  run(context, words) {
    const core = context.world.running(argumentAt(words, 0, 'a member'));
    const result = core.proposeMembershipChange(readChange(words), context.world.nowMs);
    context.outcome(result, result.ok ? `at ${result.index} in term ${result.term}` : '');
  },
};

function readChange([, wanted, name]: readonly string[]): MembershipChange {
  if (wanted === 'object') return { type: wanted, object: name === undefined ? null : { store: 's3', name } };
  const type = types.find((known) => known === wanted);
  if (type === undefined) throw new Error(`a change is one of object, ${types.join(', ')}`);
  return { type, member: argumentAt([name ?? ''], 0, 'a member') };
}
