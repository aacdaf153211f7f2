import type { DrbdFlag, DrbdState } from './drbd-state.ts';

/** A line of `drbdsetup events2`, such as `exists device name:r0 volume:0 minor:0 disk:UpToDate`. */
interface DrbdObject {
  readonly kind: string;
  readonly fields: Readonly<Record<string, string>>;
}

/** The line that follows the last object. */
const END = /^exists -\s*$/m;
/** The replication states in which a peer receives every write and lacks no earlier one. */
const REPLICATING: ReadonlySet<string | undefined> = new Set(['Established', 'VerifyS', 'VerifyT']);
const WITHOUT_DISK: ReadonlySet<string | undefined> = new Set(['Diskless', 'Failed', 'Detaching']);

/**
 * Parses the output of `drbdsetup events2 --now all`, which DRBD 8.4 and 9 have in common, into the state of each DRBD
 * resource that has a device. Returns undefined if the output is incomplete.
 */
export function readDrbdEvents(output: string): ReadonlyMap<string, DrbdState> | undefined {
  if (!END.test(output)) return undefined;
  const byResource = new Map<string, DrbdObject[]>();
  for (const line of output.split('\n')) {
    const [action, kind = '', ...words] = line.trim().split(/\s+/);
    const fields: Record<string, string> = {};
    for (const word of words) fields[word.slice(0, word.indexOf(':'))] = word.slice(word.indexOf(':') + 1);
    const { name } = fields;
    if (action !== 'exists' || name === undefined) continue;
    byResource.set(name, [...(byResource.get(name) ?? []), { kind, fields }]);
  }
  const states = new Map<string, DrbdState>();
  for (const [name, objects] of byResource) {
    const state = stateOf(objects);
    if (state) states.set(name, state);
  }
  return states;
}

/**
 * Returns the part of /proc/drbd that changes with the state of a device, but not with its counters. Returns undefined
 * for DRBD 9, which lists no devices there.
 */
export function drbdStateFingerprint(procDrbd: string): string | undefined {
  if (!procDrbd.startsWith('version: 8.')) return undefined;
  return (procDrbd.match(/^ *\d+: cs:\S+(?: ro:\S+ ds:\S+ . [rs])?/gm) ?? []).join('\n');
}

function stateOf(objects: readonly DrbdObject[]): DrbdState | undefined {
  const all = (kind: string) => objects.filter((each) => each.kind === kind).map(({ fields }) => fields);
  const { suspended, role } = all('resource')[0] ?? {};
  const devices = all('device');
  if (suspended === undefined || devices.length === 0) return undefined;
  const peers = all('connection').map((peer) => {
    const volumes = all('peer-device').filter((each) => each['peer-node-id'] === peer['peer-node-id']);
    // Until the handshake has compared the data, a disk that is behind still claims to be up to date.
    const hasCompared = volumes.length > 0 && volumes.every(({ replication }) => replication !== 'Off');
    return {
      isStandAlone: peer.connection === 'StandAlone',
      isConnected: peer.connection === 'Connected' && hasCompared,
      isPrimary: peer.role === 'Primary',
      isReplicating: volumes.every(({ replication }) => REPLICATING.has(replication)),
      isUpToDate: volumes.every((each) => each['peer-disk'] === 'UpToDate'),
    };
  });
  const connected = peers.filter(({ isConnected }) => isConnected);
  const isResyncing = connected.some(({ isReplicating }) => !isReplicating);
  const isUpToDate = devices.every(({ disk }) => disk === 'UpToDate');
  const isFencing = suspended.split(',').includes('fencing');
  // A DRBD 9 client has no disk by design.
  const faults = devices.filter(({ client }) => client !== 'yes').map(({ disk }) => diskFault(disk));
  const facts: readonly (readonly [DrbdFlag, boolean])[] = [
    ['suspended-for-fencing', isFencing],
    ['suspended', suspended !== 'no' && !isFencing],
    ['no-quorum', suspended === 'no' && role === 'Primary' && devices.some(({ quorum }) => quorum === 'no')],
    ['standalone', peers.length === 0 || peers.some(({ isStandAlone }) => isStandAlone)],
    ['disconnected', peers.some(({ isConnected, isStandAlone }) => !isConnected && !isStandAlone)],
    ['resyncing', isResyncing],
    ['diskless', faults.includes('diskless')],
    // The target of a resynchronization is always inconsistent or outdated.
    ['inconsistent', faults.includes('inconsistent') && !isResyncing],
    ['outdated', faults.includes('outdated') && !isResyncing],
    ['current', isUpToDate && connected.some(({ isPrimary }) => isPrimary)],
    ['peer-current', connected.some((peer) => peer.isUpToDate)],
  ];
  return facts.filter(([, holds]) => holds).map(([flag]) => flag);
}

function diskFault(disk: string | undefined): DrbdFlag | undefined {
  if (disk === 'UpToDate') return undefined;
  if (WITHOUT_DISK.has(disk)) return 'diskless';
  return disk === 'Inconsistent' ? 'inconsistent' : 'outdated';
}
