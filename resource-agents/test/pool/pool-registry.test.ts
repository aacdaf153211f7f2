// @module-tag system

import { expect, test } from 'vitest';
import { PoolRegistry } from '../../shared/pool/pool-registry.ts';

test('without quorum, a balancer on a non-voter drops a lost voter and keeps the other non-voters', async () => {
  const outputs: Record<string, string> = {
    '--query': ['voter', 'self', 'other']
      .map((node, at) => `host="${node}" value="192.0.2.${at + 1}:80"`)
      .join('\n'),
    '--partition': 'self \n',
    '--list': '1 voter lost\n2 self member\n3 other lost\n',
    '-s': '\t\tnodeid:          1:\tdisconnected\n\t\tnodeid:          2:\tlocalhost\n',
  };
  const registry = new PoolRegistry('p', async (_command, args) =>
    args.map((each) => outputs[each] ?? '').join(''),
  );
  expect((await registry.members()).map(({ name }) => name)).toEqual(['self', 'other']);
});
