import { argumentAt, type Command } from './context.ts';

export const start: Command = {
  name: 'start',
  help: 'start a b : starts crashed members from their disks',
  run(context, words) {
    argumentAt(words, 0, 'a member');
    for (const name of words) {
      const machine = context.world.machine(name);
      context.world.start(machine);
      context.world.settle(machine);
    }
  },
};
