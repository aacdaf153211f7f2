import { argumentAt, type Command } from './context.ts';

export const claim: Command = {
  name: 'claim',
  help: 'claim a o p : a, which has created the witness objects o and p, goes on alone',
  run(context, words) {
    const { world } = context;
    const machine = world.machine(argumentAt(words, 0, 'a member'));
    const facts = { incarnation: machine.starts, claims: words.slice(1) };
    context.becomeSoleVoter(machine.name, facts);
  },
};
