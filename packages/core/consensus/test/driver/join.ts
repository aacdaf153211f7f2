import { emptyState } from '../../src/index.ts';
import { argumentAt, type Command } from './context.ts';

export const join: Command = {
  name: 'join',
  help: 'join d : starts a member that knows nothing and has no vote',
  run(context, words) {
    context.world.add(argumentAt(words, 0, 'a member'), emptyState());
  },
};
