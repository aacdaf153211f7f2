import { argumentAt, type Command } from './context.ts';

export const resume: Command = {
  name: 'resume',
  help: 'resume a : a goes on where it was',
  run(context, words) {
    context.world.machine(argumentAt(words, 0, 'a member')).paused = false;
  },
};
