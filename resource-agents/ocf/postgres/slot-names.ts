import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { replication } from '@holdfast/agent-sdk';
import type { Context } from './parameters.ts';

const PREFIX = 'holdfast_';
/** Leaves room for the prefix and a hash within PostgreSQL's 63 characters. */
const MAX_NODE_LENGTH = 45;

/** Returns a node's replication slot name. PostgreSQL allows only lower-case letters, digits and `_`. */
export function slotName(node: string): string {
  const plain = node.toLowerCase().replace(/\W/g, '_').slice(0, MAX_NODE_LENGTH);
  if (plain === node) return `${PREFIX}${plain}`;
  // Loaded lazily, because it would add a tenth to the startup time of every action.
  const { createHash } = process.getBuiltinModule('node:crypto');
  return `${PREFIX}${plain}_${createHash('sha256').update(node).digest('hex').slice(0, 8)}`;
}

/** Returns true for a slot name that the agent reserves for cluster nodes. */
export function isMemberSlot(name: string): boolean {
  return name.startsWith(PREFIX);
}

/** Returns the nodes that have a slot on one of these servers but no report, spelled as in the slot names. */
export function absentMembers(reports: readonly Pick<replication.CopyReport, 'node' | 'slots'>[]): string[] {
  const present = reports.map(({ node }) => slotName(node));
  const absent = reports.flatMap(({ slots = [] }) => slots).filter((slot) => !present.includes(slot));
  return [...new Set(absent)].map((slot) => slot.slice(PREFIX.length)).sort();
}

/** Lists the agent's slots in the data directory, whether or not the server is running. */
export function memberSlotsOnDisk({ parameters }: Context): string[] {
  const directory = join(parameters.pgdata, 'pg_replslot');
  const names = existsSync(directory) ? readdirSync(directory) : [];
  return names.filter((name) => isMemberSlot(name) && !name.endsWith('.tmp')).sort();
}
