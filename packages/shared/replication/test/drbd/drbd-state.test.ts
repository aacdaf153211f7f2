import { describe, expect, test } from 'vitest';
import { drbdStateFingerprint, readDrbdEvents } from '../../src/drbd/drbd-output.ts';
import {
  type DrbdState,
  drbdStateFromText,
  drbdStateToText,
  drbdSuccessors,
} from '../../src/drbd/drbd-state.ts';

const SECONDARY = {
  role: 'Secondary',
  suspended: 'no',
  connection: 'Connected',
  peerRole: 'Primary',
  disk: 'UpToDate',
  replication: 'Established',
  peerDisk: 'UpToDate',
};
const PRIMARY = { role: 'Primary', peerRole: 'Secondary' };
const ALONE = { connection: 'Connecting', peerRole: 'Unknown', replication: 'Off', peerDisk: 'DUnknown' };

/** Returns the output for DRBD 8.4. */
function events(changes: Partial<typeof SECONDARY>): string {
  const state = { ...SECONDARY, ...changes };
  const peer = `name:r0 peer-node-id:0${state.connection === 'StandAlone' ? '' : ' conn-name:peer'}`;
  return [
    `exists resource name:r0 role:${state.role} suspended:${state.suspended}`,
    `exists connection ${peer} connection:${state.connection} role:${state.peerRole}`,
    `exists device name:r0 volume:0 minor:0 disk:${state.disk}`,
    `exists peer-device ${peer} volume:0 replication:${state.replication} peer-disk:${state.peerDisk}`,
    'exists -\n',
  ].join('\n');
}

describe('the output of drbdsetup events2', () => {
  test.each<[string, Partial<typeof SECONDARY>, DrbdState]>([
    ['a healthy secondary', {}, ['current', 'peer-current']],
    ['a healthy primary', PRIMARY, ['peer-current']],
    ['an online verification', { replication: 'VerifyT' }, ['current', 'peer-current']],
    ['a secondary without its primary', ALONE, ['disconnected']],
    ['an unfinished handshake', { replication: 'Off' }, ['disconnected']],
    [
      'a lost peer',
      { ...PRIMARY, ...ALONE, suspended: 'fencing' },
      ['suspended-for-fencing', 'disconnected'],
    ],
    ['suspend-io', { ...PRIMARY, suspended: 'user' }, ['suspended', 'peer-current']],
    ['a split brain', { ...ALONE, connection: 'StandAlone' }, ['standalone']],
    ['a sync source', { ...PRIMARY, replication: 'PausedSyncS', peerDisk: 'Inconsistent' }, ['resyncing']],
    ['a sync target', { replication: 'SyncTarget', disk: 'Inconsistent' }, ['resyncing', 'peer-current']],
    ['an interrupted sync', { ...ALONE, disk: 'Inconsistent' }, ['disconnected', 'inconsistent']],
    ['an outdated disk', { ...ALONE, disk: 'Outdated' }, ['disconnected', 'outdated']],
    ['a detached disk', { disk: 'Diskless' }, ['diskless', 'peer-current']],
  ])('%s', (_name, changes, expected) => {
    expect(readDrbdEvents(events(changes))?.get('r0')).toEqual(expected);
  });

  test('DRBD 9 with two peers, two volumes and a diskless client', () => {
    const states = readDrbdEvents(`
exists resource name:a role:Secondary suspended:no force-io-failures:no may_promote:no promotion_score:10102
exists connection name:a peer-node-id:1 conn-name:n2 connection:Connected role:Primary
exists connection name:a peer-node-id:2 conn-name:n3 connection:Connecting role:Unknown
exists device name:a volume:0 minor:1 backing_dev:/dev/vg/a0 disk:UpToDate client:no quorum:yes
exists device name:a volume:1 minor:2 backing_dev:/dev/vg/a1 disk:UpToDate client:no quorum:yes
exists peer-device name:a peer-node-id:1 conn-name:n2 volume:0 replication:Established peer-disk:UpToDate
exists peer-device name:a peer-node-id:1 conn-name:n2 volume:1 replication:Established peer-disk:UpToDate
exists path name:a peer-node-id:1 conn-name:n2 local:ipv4:192.0.2.1:7788 peer:ipv4:192.0.2.2:7788 established:yes
exists peer-device name:a peer-node-id:2 conn-name:n3 volume:0 replication:Off peer-disk:DUnknown
exists peer-device name:a peer-node-id:2 conn-name:n3 volume:1 replication:Off peer-disk:DUnknown
exists resource name:b role:Secondary suspended:no
exists connection name:b peer-node-id:1 conn-name:n2 connection:Connected role:Primary
exists device name:b volume:0 minor:3 backing_dev:none disk:Diskless client:yes quorum:yes
exists peer-device name:b peer-node-id:1 conn-name:n2 volume:0 replication:Established peer-disk:UpToDate
exists -
`);
    expect([...(states ?? [])]).toEqual([
      ['a', ['disconnected', 'current', 'peer-current']],
      ['b', ['peer-current']],
    ]);
  });

  test.each([
    ['Primary', true],
    ['Secondary', false],
  ])('DRBD 9 without quorum and with on-no-quorum=io-error, as %s', (role, failsIo) => {
    const states = readDrbdEvents(`
exists resource name:a role:${role} suspended:no
exists device name:a volume:0 minor:1 disk:UpToDate client:no quorum:no
exists -
`);
    expect(states?.get('a')?.includes('no-quorum')).toBe(failsIo);
  });

  test('incomplete output yields no state', () => {
    expect(readDrbdEvents(events({}).replace('exists -', ''))).toBeUndefined();
    expect(readDrbdEvents('exists resource name:r0 role:Secondary suspended:no\nexists -\n')?.size).toBe(0);
  });
});

test('the fingerprint of /proc/drbd follows states and ignores counters', () => {
  const fingerprint = (flags: string, sent: number) =>
    drbdStateFingerprint(
      'version: 8.4.11 (api:1/proto:86-101)\n' +
        ` 0: cs:WFConnection ro:Primary/Unknown ds:UpToDate/DUnknown C ${flags}\n    ns:${sent} nr:0\n`,
    );
  expect(fingerprint('r-----', 1)).toBe(fingerprint('r---b-', 2));
  expect(fingerprint('r-----', 1)).not.toBe(fingerprint('s-----', 1));
  expect(drbdStateFingerprint('version: 9.2.8 (api:2/proto:86-122)\n')).toBeUndefined();
});

test('a state survives its encoding, and flags of a newer version are ignored', () => {
  expect(drbdStateFromText(drbdStateToText([]))).toEqual([]);
  expect(drbdStateFromText(`${drbdStateToText(['suspended', 'current'])},new`)).toEqual([
    'suspended',
    'current',
  ]);
  expect(drbdStateFromText(undefined)).toBeUndefined();
});

test('a successor needs the reports of both nodes', () => {
  const successors = (n1: DrbdState | undefined, n2: DrbdState | undefined) =>
    drbdSuccessors('n1', ['n1', 'n2'], (node) => (node === 'n1' ? n1 : n2));
  expect(successors(['peer-current'], ['current'])).toEqual(['n2']);
  expect(successors(['disconnected'], ['current'])).toEqual([]);
  expect(successors(['peer-current'], ['disconnected'])).toEqual([]);
  expect(successors(undefined, ['current'])).toEqual([]);
  expect(successors(['peer-current'], undefined)).toEqual([]);
});
