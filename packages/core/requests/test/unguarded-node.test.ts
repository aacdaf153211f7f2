import { ConfigurationDraft, parseStatements } from '@holdfast/formats';
import { CrmCluster, FENCING, NODES } from '@holdfast/in-memory-cluster';
import { changeToJson, diffConfigurations, GUARD_LEVEL } from '@holdfast/model';
import { expect, test } from 'vitest';

const WEB = 'primitive web systemd:web';
const EXEMPTION = 'location web-not-on-n3 web resource-discovery=never -inf: n3';

function withoutN3(stored = '', featureLevel?: number): CrmCluster {
  const cluster = new CrmCluster(`${FENCING}\n${stored}`, NODES, featureLevel);
  cluster.stopDaemon('n3');
  return cluster;
}

/** Returns `accepted`, or the code of the refusal. */
function answerTo(cluster: CrmCluster, added: string, deleted: string[] = []): string | undefined {
  const before = cluster.draft.configuration();
  const draft = new ConfigurationDraft(before);
  draft.delete(deleted);
  draft.update(parseStatements(added));
  const change = changeToJson(diffConfigurations(before, draft.configuration()));
  const id = cluster.request('n1', { kind: 'change', change, origin: 'test' });
  cluster.run(3000);
  const answer = cluster.answers.get(id);
  return answer?.ok ? 'accepted' : answer?.error.code;
}

test.each([
  ['a unit', '', WEB, []],
  ['an init script', '', 'primitive web lsb:web', []],
  ['a service', '', 'primitive web service:web', []],
  ['a disabled unit', '', `${WEB} meta target-role=Stopped`, []],
  ['a unit that is banned there', '', `${WEB}\nlocation away web -inf: n3`, []],
  ['a unit from a template', 'rsc_template unit systemd:web', 'primitive web @unit', []],
  ['another unit for a resource', WEB, 'primitive web systemd:other', []],
  ['a limit for a clone', `${WEB}\nclone all web`, 'clone all web meta clone-max=2', []],
  ['the end of an exemption', `${WEB}\n${EXEMPTION}`, '', ['web-not-on-n3']],
])('while a node is offline, %s is refused', (_, stored, added, deleted) => {
  expect(answerTo(withoutN3(stored), added, deleted)).toBe('CONFIG_UNGUARDED');
});

test.each([
  ['an OCF resource', WEB, 'primitive db ocf:test:db', []],
  ['a clone for all nodes', '', `${WEB}\nclone all web`, []],
  ['a unit that the node never probes', '', `${WEB}\n${EXEMPTION}`, []],
  ['an edit of a guarded unit', WEB, `${WEB} op monitor interval=5s\ngroup site web`, []],
  ['another id and class for a guarded unit', 'primitive old lsb:web.sh', `${WEB}.service`, ['old']],
  ['the deletion of a unit', WEB, '', ['web']],
])('while a node is offline, %s is accepted', (_, stored, added, deleted) => {
  expect(answerTo(withoutN3(stored), added, deleted)).toBe('accepted');
});

test('a unit is refused beside a lost or fenced node, until that is back', () => {
  const cluster = new CrmCluster(FENCING);
  cluster.fenceWorks = false;
  cluster.kill('n3', true);
  cluster.run(5000);
  expect(answerTo(cluster, WEB)).toBe('CONFIG_UNGUARDED');
  cluster.submit({ kind: 'confirmFenced', node: 'n3', operator: 'test', reason: 'it is off' });
  expect(answerTo(cluster, WEB)).toBe('CONFIG_UNGUARDED');
  cluster.boot('n3');
  cluster.run(6000);
  expect(answerTo(cluster, WEB)).toBe('accepted');
});

test('a unit is accepted once the offline node is removed', () => {
  const cluster = withoutN3();
  cluster.submit({ kind: 'removeMember', node: 'n3', origin: 'test' });
  expect(answerTo(cluster, WEB)).toBe('accepted');
});

test('a node that has never joined does not count', () => {
  const cluster = new CrmCluster(`${FENCING}\nnode n4`);
  const ticketPeerId = 'ticket';
  cluster.submit({
    kind: 'token',
    ticketPeerId,
    voter: false,
    witness: false,
    validMs: 60_000,
    origin: 'test',
  });
  cluster.submit({ kind: 'join', ticketPeerId, peerId: 'peer-n5', name: 'n5', addresses: ['n5:1'] });
  expect(answerTo(cluster, WEB)).toBe('accepted');
});

test('a cluster that writes no guards yet refuses nothing', () => {
  expect(answerTo(withoutN3('', GUARD_LEVEL - 1), WEB)).toBe('accepted');
});
