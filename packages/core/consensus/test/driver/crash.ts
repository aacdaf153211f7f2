import { argumentAt, type Command } from './context.ts';

export const crash: Command = {
  name: 'crash',
  help: 'crash a b : the processes end; writes that were not finished are lost',
  run(context, words) {
    argumentAt(words, 0, 'a member');
    for (const name of words) context.world.crash(context.world.machine(name));
  },
};
