import { mkdirSync, readdirSync, rmdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { join } from 'node:path';
import { pathExists } from '@holdfast/agent-sdk';
import type { KernelAction } from '@holdfast/dlm';
import { addressBytes } from '@holdfast/model';

// The kernel's interface is in fs/dlm/config.c (configfs) and fs/dlm/lockspace.c (sysfs).
export const CONFIGFS = '/sys/kernel/config';
const CLUSTER = join(CONFIGFS, 'dlm/cluster');
const SYSFS = '/sys/kernel/dlm';

const AF_INET = 2;
const AF_INET6 = 10;
const SOCKADDR_STORAGE_BYTES = 128;

/** Returns the names of the lockspaces that exist in the kernel. */
export function listLockspaces(): string[] {
  return subdirectories(SYSFS);
}

/** Replaces what an earlier controller has configured. The kernel must have no lockspaces. */
export function configureCluster(name: string): void {
  for (const lockspace of subdirectories(join(CLUSTER, 'spaces'))) removeLockspace(lockspace);
  for (const nodeId of subdirectories(join(CLUSTER, 'comms'))) rmdirSync(join(CLUSTER, 'comms', nodeId));
  mkdirSync(CLUSTER, { recursive: true });
  // GFS2 and lvmlockd compare this name with the one on the disk.
  writeFileSync(join(CLUSTER, 'cluster_name'), name);
  // GFS2 then assigns and replays its journals without help from user space.
  writeFileSync(join(CLUSTER, 'recover_callbacks'), '1');
  // TCP, which allows one address per node.
  writeFileSync(join(CLUSTER, 'protocol'), '0');
  linkDevice('dlm-control');
}

/** Carries out an action. A stop blocks until the kernel has interrupted any recovery in progress. */
export function changeKernel(action: Exclude<KernelAction, { kind: 'reply' }>): void {
  switch (action.kind) {
    case 'addNode': {
      const directory = createNode(join(CLUSTER, 'comms'), action.nodeId);
      writeFileSync(join(directory, 'addr'), socketAddress(action.address));
      if (action.isLocal) writeFileSync(join(directory, 'local'), '1');
      return;
    }
    case 'removeNode':
      rmdirSync(join(CLUSTER, 'comms', `${action.nodeId}`));
      return;
    case 'stop':
      writeFileSync(join(SYSFS, action.lockspace, 'control'), '0');
      return;
    case 'start':
      start(action);
      return;
    case 'release':
      removeLockspace(action.lockspace);
      rmSync(`/dev/misc/dlm_${action.lockspace}`, { force: true });
      writeFileSync(join(SYSFS, action.lockspace, 'event_done'), '0');
      return;
  }
}

function start({ lockspace, id, removed, added, isJoin }: Extract<KernelAction, { kind: 'start' }>): void {
  const nodes = join(CLUSTER, 'spaces', lockspace, 'nodes');
  if (isJoin) {
    mkdirSync(join(CLUSTER, 'spaces', lockspace));
    writeFileSync(join(SYSFS, lockspace, 'id'), `${id}`);
    linkDevice(`dlm_${lockspace}`);
  }
  for (const nodeId of removed) rmdirSync(join(nodes, `${nodeId}`));
  for (const nodeId of added) createNode(nodes, nodeId);
  writeFileSync(join(SYSFS, lockspace, 'control'), '1');
  if (isJoin) writeFileSync(join(SYSFS, lockspace, 'event_done'), '0');
}

function createNode(parent: string, nodeId: number): string {
  const directory = join(parent, `${nodeId}`);
  mkdirSync(directory);
  writeFileSync(join(directory, 'nodeid'), `${nodeId}`);
  return directory;
}

function removeLockspace(name: string): void {
  const directory = join(CLUSTER, 'spaces', name);
  for (const nodeId of subdirectories(join(directory, 'nodes'))) rmdirSync(join(directory, 'nodes', nodeId));
  if (pathExists(directory)) rmdirSync(directory);
}

/** libdlm, which lvmlockd uses, looks for its devices in /dev/misc. The udev rule for that ships with dlm_controld. */
function linkDevice(name: string): void {
  mkdirSync('/dev/misc', { recursive: true });
  try {
    symlinkSync(`../${name}`, `/dev/misc/${name}`);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
}

/** Encodes an IP address as a struct sockaddr_storage of a little-endian host. The kernel fills in the port. */
export function socketAddress(address: string): Buffer {
  const bytes = Buffer.alloc(SOCKADDR_STORAGE_BYTES);
  if (isIPv4(address)) {
    bytes.writeUInt16LE(AF_INET);
    bytes.set(addressBytes(address), 4);
    return bytes;
  }
  bytes.writeUInt16LE(AF_INET6);
  bytes.set(addressBytes(address), 8);
  return bytes;
}

function subdirectories(directory: string): string[] {
  if (!pathExists(directory)) return [];
  return readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name);
}
