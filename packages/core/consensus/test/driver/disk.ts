import { argumentAt, type Command } from './context.ts';

export const disk: Command = {
  name: 'disk',
  help: 'disk a hold : writes of a do not finish;  disk a write : those waiting finish;  disk a free : back to normal',
  run(context, words) {
    const machine = context.world.machine(argumentAt(words, 0, 'a member'));
    const what = argumentAt(words, 1, 'hold, write or free');
    if (what !== 'write') machine.holdDisk = what === 'hold';
    if (what === 'hold') return;
    context.print(`${machine.name} finishes ${machine.disk.pending.length} write(s)`);
    context.world.finishWrites(machine);
    context.world.settle(machine);
  },
};
