import { argumentAt, type Command } from './context.ts';

export const sole: Command = {
  name: 'sole',
  help: 'sole a b 3 7 : a, which joined b in its incarnation 3, goes on alone after a fencing confirmation that incarnation 7 of b is off',
  run(context, words) {
    const { world } = context;
    const machine = world.machine(argumentAt(words, 0, 'a member'));
    const target = argumentAt(words, 1, 'the other');
    const facts = {
      incarnation: machine.starts,
      authority: {
        incarnation: words[4] === undefined ? machine.starts : Number(words[4]),
        membersIndex: world.running(machine.name).committedMembers.index,
        peerIncarnation: Number(argumentAt(words, 2, 'an incarnation')),
      },
      proof: {
        target,
        targetIncarnation: Number(argumentAt(words, 3, 'an incarnation')),
        method: 'off' as const,
        device: 'pdu',
        confirmedAt: 'now',
      },
    };
    context.becomeSoleVoter(machine.name, facts);
  },
};
