import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, unlessAbsent } from '@holdfast/agent-sdk';
import type { SkippedEntries, VirtualIp } from '@holdfast/model';
import type { RoutingEntry } from '../network/routing.ts';
import { bootId, writeRunFile } from '../processes/run-files.ts';
import type { AddressSet } from './address-set.ts';
import type { Place } from './place.ts';

/** An address, and where on this host it is or was. */
export interface RecordedAddress extends Place {
  readonly ip: VirtualIp;
  /** False if the resource found the address on the host. It may then be the host's own. */
  readonly isAdded: boolean;
}

/**
 * What a resource may have on this host. It is written before each change, so that a stop also finds what a failed
 * reload has left, which neither the old nor the new parameters describe.
 */
export interface SetRecord {
  readonly addresses: readonly RecordedAddress[];
  readonly routing: readonly RoutingEntry[];
  /** False if a monitor found the resource running, and no start or reload has followed. */
  readonly isStarted: boolean;
  /** The configured entries that the set runs without. */
  readonly skipped?: SkippedEntries;
  /** Routes and rules that may have been added, or may be so invalid that their deletion fails too. */
  readonly attempted?: readonly RoutingEntry[];
  /** The host's uptime, in seconds, when a restore last tried to add skipped addresses. */
  readonly retriedAtSeconds?: number;
}

/**
 * Returns the record, unless the resource has been stopped or the host has booted since.
 * @throws AgentError if it is unreadable and the kernel's list of addresses cannot replace it
 */
export function readRecord(set: AddressSet): SetRecord | undefined {
  try {
    return parseRecord(set);
  } catch (error) {
    const message = `cannot read a marker: ${(error as Error).message}`;
    if (needsRecord(set)) throw new AgentError(message);
    set.context.log('warn', message);
    return undefined;
  }
}

/** @throws Error if the record cannot be written and the resource cannot do without it */
export function writeRecord(set: AddressSet, record: SetRecord): void {
  const write = () => writeRunFile(recordFile(set), JSON.stringify({ ...record, boot: bootId() }));
  if (needsRecord(set)) write();
  else updateMarker(set, write);
}

export function forgetRecord(set: AddressSet): void {
  updateMarker(set, () => rmSync(recordFile(set), { force: true }));
}

/** Returns a test for whether the resource has added an address since the last boot. If that is unknown, it has. */
export function addedTest(set: AddressSet): (address: string, nic?: string) => boolean {
  try {
    const added = parseRecord(set)?.addresses.filter(({ isAdded }) => isAdded) ?? [];
    const keys = new Set(added.flatMap(({ ip, nic }) => [keyOf(ip.address), keyOf(ip.address, nic)]));
    return (address, nic) => keys.has(keyOf(address, nic));
  } catch {
    return () => true;
  }
}

/** Returns the configured addresses. One without an interface is only where it was added, not also on `lo`. */
export function withRecordedNics({ addresses }: AddressSet, record: SetRecord | undefined): VirtualIp[] {
  const unnamed = record?.addresses.filter(({ ip }) => ip.nic === undefined) ?? [];
  const nics = new Map(unnamed.map(({ ip, nic }) => [ip.address, nic]));
  return addresses.map((ip) => (ip.nic === undefined ? { ...ip, nic: nics.get(ip.address) } : ip));
}

/** Identifies an address together with its interface. */
export function keyOf(address: string, nic = ''): string {
  return `${address} ${nic}`;
}

/** Writes or removes a marker. The kernel holds the state of an address, so an unwritable disk must not fail it. */
export function updateMarker({ context }: AddressSet, update: () => void): void {
  try {
    update();
  } catch (error) {
    context.log('warn', `cannot update a marker: ${(error as Error).message}`);
  }
}

export function runFile({ context, filePrefix }: AddressSet, suffix: string): string {
  return join(context.runFolder, `${filePrefix}.${suffix}`);
}

function needsRecord({ context, addresses, routing }: AddressSet): boolean {
  return routing.length > 0 || addresses.length === 0 || context.operation.startsWith('reload');
}

function parseRecord(set: AddressSet): SetRecord | undefined {
  const text = unlessAbsent(() => readFileSync(recordFile(set), 'utf8'));
  const { boot, ...record } = JSON.parse(text ?? '{}') as SetRecord & { readonly boot?: string };
  return boot === bootId() ? record : undefined;
}

function recordFile({ context, recordName }: AddressSet): string {
  return join(context.runFolder, `${recordName}.json`);
}
