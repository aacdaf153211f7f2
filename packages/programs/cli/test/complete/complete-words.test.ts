import { expect, test } from 'vitest';
import { PCS_COMMANDS } from '../../../../compat/crmsh-pcs/src/pcs/pcs-commands.ts';
import { translatePcs } from '../../../../compat/crmsh-pcs/src/pcs/translate-pcs.ts';
import { completeWords, type KnownNames } from '../../src/complete/complete-words.ts';

const parameter = { required: false, reloadable: false, private: false, deprecated: false, options: [] };
const NAMES: KnownNames = {
  resources: async () => ['web', 'vip', 'shop'],
  nodes: async () => ['n1', 'n2'],
  objects: async () => ['web', 'web-on-n1'],
  agents: async () => ['ocf:acme:vip', 'ocf:heartbeat:Dummy', 'stonith:fence_acme'],
  agentOf: async (resource) => (resource === 'vip' ? 'ocf:acme:vip' : undefined),
  describe: async (agent) => ({
    ...{ name: agent, version: '1', shortText: '', longText: '' },
    parameters: [
      { ...parameter, name: 'ip', type: 'string', shortText: agent, longText: '' },
      { ...parameter, name: 'arp', type: 'boolean', shortText: '', longText: '' },
    ],
    actions: ['start', 'monitor'].map((name) => ({ name, automatic: false, onTarget: false })),
  }),
};

test.each([
  ['res', ['resource']],
  ['resource op', ['operations']],
  ['resource stop ', ['shop', 'vip', 'web']],
  ['resource move web n', ['n1', 'n2']],
  ['node standby ', ['n1', 'n2']],
  ['configure prim', ['primitive']],
  ['configure primitive x ocf:a', ['ocf:acme:vip']],
  ['configure primitive x ocf:acme:vip i', ['ip=']],
  ['configure primitive x ocf:acme:vip params arp=', ['arp=false', 'arp=true']],
  ['configure delete web-', ['web-on-n1']],
  ['constraint location web prefers n', ['n1', 'n2']],
  ['ra info ocf:h', ['ocf:heartbeat:Dummy']],
  ['resource create x ocf:acme:vip a', ['arp=']],
  ['configure primitive x ocf:acme:vip op ', ['monitor', 'start']],
  ['configure primitive x ocf:acme:vip op monitor int', ['interval=']],
  ['configure primitive x ocf:acme:vip meta target-role=Sto', ['target-role=Stopped']],
  ['configure property maintenance-mode=', ['maintenance-mode=false', 'maintenance-mode=true']],
  ['resource param vip set a', ['arp']],
  ['resource param vip set arp ', ['false', 'true']],
  ['resource meta web set is-m', ['is-managed']],
  ['resource update vip i', ['ip=']],
  ['stonith create f fence', ['fence_acme']],
])('%s', async (line, found) => {
  expect(await completeWords(line.split(' '), NAMES)).toEqual(found);
});

test('completes the commands of pcs, and each of them can be translated', async () => {
  expect(await completeWords(['resource', 'un'], NAMES, 'pcs')).toEqual(['unclone', 'ungroup', 'unmanage']);
  const isUnderstood = (words: readonly string[]): boolean => {
    try {
      translatePcs(words);
      return true;
    } catch (error) {
      return !(error as Error).message.includes('is not supported');
    }
  };
  const commands = Object.entries(PCS_COMMANDS).flatMap(([level, each]) => each.map((word) => [level, word]));
  // Some of these commands need a subcommand.
  const unknown = commands.filter(
    (words) =>
      !['a', 'add', 'create', 'fence', 'restore', 'remove'].some((next) =>
        isUnderstood([...words, next, 'b']),
      ),
  );
  expect(unknown).toEqual([['cluster', 'config']]);
});
