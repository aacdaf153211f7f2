import { readConfiguration } from '@holdfast/formats';
import { CrmCluster, FENCING } from '@holdfast/in-memory-cluster';
import { warningsOf } from '@holdfast/protocol';
import { expect, test, vi } from 'vitest';
import { sharedDataError } from '../src/shared-data-error.ts';

// The spy lets a test store a configuration that an earlier version accepted.
vi.mock('../src/shared-data-error.ts', { spy: true });

const disk = (id: string, device = '/dev/vg/data', rest = 'fstype=ext4') =>
  `primitive ${id} ocf:holdfast:filesystem params device="${device}" directory=/srv/${id} ${rest}\n`;
const stock = (id: string, rest = '') =>
  `primitive ${id} Filesystem params device=/dev/vg/data directory=/srv/${id} ${rest}\n`;
const PAIR = `${disk('a', '/dev/sdb', 'fstype=btrfs')}${disk('b', '/dev/sdb', 'fstype=btrfs')}primitive c Dummy\n`;
const UUID = '0f3c-77AB';

function answerTo(text: string): string {
  const cluster = new CrmCluster(FENCING);
  const id = cluster.configure('n1', readConfiguration(text));
  cluster.run(1000, () => cluster.answers.has(id));
  return JSON.stringify(cluster.answers.get(id));
}

test.each([
  ['a clone', `${disk('a')}clone as a`],
  ['a cloned group', `${disk('a')}primitive c Dummy\ngroup g a c\nclone gs g`],
  ['a promotable group', `${disk('a')}primitive c Dummy\ngroup g a c\nclone gs g meta promotable=true`],
  ['a clone of an image', `${disk('a', '/shared/image')}clone as a`],
  ['a clone with the options ro,rw', `${disk('a', '/dev/sdb', 'fstype=xfs options=ro,rw')}clone as a`],
  [
    'a clone of GFS2 without locks',
    `${disk('a', '/dev/sdb', 'fstype=gfs2 options=lockproto=lock_nolock')}clone as a`,
  ],
  ['a clone of the stock agent', `${stock('a', 'fstype=ext4')}clone as a`],
  [
    'a clone of a template',
    'rsc_template t ocf:holdfast:filesystem params fstype=xfs\nprimitive a @t params device=/dev/sdb directory=/a\nclone as a',
  ],
  ['two resources', disk('a') + disk('b')],
  ['two agents', disk('a') + stock('b')],
  ['a reader beside a writer', disk('a') + disk('b', '/dev/vg/data', 'fstype=ext4 options=ro')],
  ['two spellings of a path', disk('a') + disk('b', '/dev//vg/./data')],
  ['two names of a volume', disk('a', '/dev/my-vg/data') + disk('b', '/dev/mapper/my--vg-data')],
  ['a UUID and its link', disk('a', `-U ${UUID}`) + disk('b', `/dev/disk/by-uuid/${UUID}`)],
  ['two spellings of a label', disk('a', '-L data') + disk('b', 'LABEL=data')],
  ['a preference', `${PAIR}colocation x 100: a b`],
  ['a common dependent', `${PAIR}colocation x inf: c a\ncolocation y inf: c b`],
  ['a common clone', `${PAIR}clone cs c\ncolocation x inf: a cs\ncolocation y inf: b cs`],
  ['a colocation by site', `${PAIR}colocation x inf: a b node-attribute=site`],
])('a second writer is refused: %s', (_name, text) => {
  expect(answerTo(text)).toContain('would destroy');
});

test.each([
  ['GFS2', `${disk('a', '/dev/sdb', 'fstype=gfs2')}clone as a`],
  ['OCFS2', `${disk('a', '/dev/sdb', 'fstype=ocfs2')}${disk('b', '/dev/sdb', 'fstype=ocfs2')}clone as a`],
  ['NFS', `${disk('a', 'nas:/a', 'fstype=nfs4')}${disk('b', 'nas:/a', 'fstype=auto')}clone as a`],
  ['CIFS', `${disk('a', '//nas/a', 'fstype=cifs')}${disk('b', '//nas/a', 'fstype=auto')}clone as a`],
  ['tmpfs', `${disk('a', 'tmpfs', 'fstype=tmpfs')}${disk('b', 'tmpfs', 'fstype=tmpfs')}clone as a`],
  ['a bind mount', `${disk('a', '/srv/x', 'fstype=ext4 options=bind')}clone as a`],
  ['a read-only clone', `${disk('a', '/dev/sdb', 'fstype=ext4 options=noatime,ro')}clone as a`],
  ['a clone whose type only the start can tell', `${disk('a', '/dev/sdb', 'fstype=auto')}clone as a`],
  ['a clone of one instance', `${disk('a')}clone as a meta clone-max=1`],
  ['force_clones', `${stock('a', 'fstype=xfs force_clones=true')}clone as a`],
  ['two devices', disk('a') + disk('b', '/dev/vg/data2')],
  ['subvolumes in a group', `${PAIR}group g a b`],
  ['colocated subvolumes', `${PAIR}colocation x inf: a b`],
  ['a colocated set', `${PAIR}colocation x inf: a c b`],
  ['a common resource', `${PAIR}colocation x inf: a c\ncolocation y inf: b c`],
  [
    'a common primary',
    `${PAIR}clone cs c meta promotable=true\ncolocation x inf: a cs:Promoted\ncolocation y inf: b cs:Promoted`,
  ],
])('a filesystem is accepted: %s', (_name, text) => {
  expect(answerTo(text)).toContain('"ok":true');
});

test('meta node-local takes effect', () => {
  const local = 'fstype=ext4 meta node-local=true';
  expect(answerTo(`${disk('a')}group g a\nclone gs g meta node-local=true`)).toContain('"ok":true');
  expect(answerTo(disk('a', '/dev/sdb', local) + disk('b', '/dev/sdb', local))).toContain('"ok":true');
});

test('a stored clone of a disk stays, with a warning, and its declaration restarts nothing', () => {
  const cluster = new CrmCluster(FENCING);
  const codes = () => warningsOf(cluster.status()).map(({ code }) => code);
  vi.mocked(sharedDataError).mockReturnValueOnce(undefined);
  cluster.load(`${disk('a')}clone as a`);
  cluster.load('property batch-limit=7');
  expect(codes()).toContain('SHARED_DATA');
  cluster.takeOperations();
  cluster.load('clone as a meta node-local=true');
  expect(codes()).not.toContain('SHARED_DATA');
  expect(cluster.takeOperations()).toEqual([]);
});
