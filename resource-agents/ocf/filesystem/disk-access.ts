import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { type AgentContext, AgentError, ArgumentError } from '@holdfast/agent-sdk';
import { isReadOnlyMount, isShareableType, isTrue, NODE_LOCAL } from '@holdfast/model';
import { claimDisk } from './disk-claim.ts';

/** A filesystem that is about to be mounted. */
export interface PlannedMount {
  /** The path of the device, or the name of a filesystem that has none. */
  readonly source: string;
  readonly fstype: string;
  readonly options: readonly string[];
}

/** The options that keep a read-only mount from replaying the journal, which it otherwise writes to the disk. */
const NO_REPLAY: Readonly<Record<string, string>> = {
  ext3: 'norecovery',
  ext4: 'norecovery',
  xfs: 'norecovery',
  f2fs: 'norecovery',
  nilfs2: 'norecovery',
  btrfs: 'rescue=nologreplay',
};

/**
 * Offsets of `s_last_orphan` and `s_feature_ro_compat`, and the flag `RO_COMPAT_ORPHAN_PRESENT`; see ext4's "Super
 * Block".
 */
const EXT = { superblock: 1024, lastOrphan: 0xe8, features: 0x64, orphanPresent: 0x10000 } as const;

/**
 * Makes sure that a mount writes to no disk that another node has mounted, and returns the options that this requires.
 * @throws AgentError if the filesystem must not be mounted here
 */
export async function secureDiskAccess(context: AgentContext, mount: PlannedMount): Promise<string[]> {
  const { source, options } = mount;
  if (isTrue(context.meta('node_local')) || !isDisk(source)) return [];
  const probed = await probe(context, source);
  const fstype = /^auto$|,/.test(mount.fstype) ? (probed.get('TYPE') ?? 'unknown') : mount.fstype;
  if (isShareableType(fstype, options)) return [];
  const isCloned = Number(context.meta('clone_max')) > 1;
  if (isCloned && isReadOnlyMount(options)) return readOnlyOptions(source, fstype);
  // Unlike an error of the configuration, this one does not stop the instances that run on other nodes.
  if (isCloned)
    throw new ArgumentError(
      `a clone would destroy the ${fstype} filesystem on ${source} by mounting it on several nodes: take the resource ` +
        `out of the clone, or set meta ${NODE_LOCAL}=true if each node has a disk of its own`,
    );
  const uuid = probed.get('UUID');
  // A read-only mount would replay the journal of a writer.
  if (uuid !== undefined) await claimDisk(context, uuid, !isReadOnlyMount(options));
  return [];
}

function isDisk(source: string): boolean {
  const found = source.startsWith('/') ? statSync(source, { throwIfNoEntry: false }) : undefined;
  return found !== undefined && (found.isBlockDevice() || found.isFile());
}

/** Reads the superblock. The cache of `blkid` may describe what the device held before another node changed it. */
async function probe(context: AgentContext, source: string): Promise<Map<string, string>> {
  const { stdout } = await context.run('blkid', ['--probe', '--output', 'export', source], {
    timeoutMs: context.remainingMs,
  });
  return new Map([...stdout.matchAll(/^(\w+)=(.*)$/gm)].map(([, name = '', value = '']) => [name, value]));
}

function readOnlyOptions(source: string, fstype: string): string[] {
  if (fstype.startsWith('ext') && hasOrphans(source))
    throw new AgentError(
      `the filesystem on ${source} is in use or was not unmounted cleanly, so that even a read-only mount would ` +
        'change it: unmount it everywhere, and run e2fsck on one node',
    );
  const option = NO_REPLAY[fstype];
  return option === undefined ? [] : [option];
}

/** Whether ext4 would free deleted files that were still open. No mount option prevents that. */
function hasOrphans(source: string): boolean {
  const superblock = Buffer.alloc(1024);
  const file = openSync(source, 'r');
  try {
    readSync(file, superblock, 0, superblock.length, EXT.superblock);
  } finally {
    closeSync(file);
  }
  return (
    superblock.readUInt32LE(EXT.lastOrphan) !== 0 ||
    (superblock.readUInt32LE(EXT.features) & EXT.orphanPresent) !== 0
  );
}
