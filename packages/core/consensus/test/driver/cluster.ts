import { bootstrapState, makeNodes, voter } from '../../src/index.ts';
import type { Command } from './context.ts';

export const cluster: Command = {
  name: 'cluster',
  help: 'cluster a b c! : starts voters with one list; ! marks a witness',
  run(context, words) {
    const voters = words.map((text) => voter(text.replace('!', ''), text.endsWith('!')));
    const state = bootstrapState(makeNodes(voters));
    for (const { name } of voters) context.world.add(name, state);
    context.settleAll();
  },
};
