import type { ControlClient, HistoryEvent } from '@holdfast/client';
import {
  applyChange,
  type Configuration,
  changeFromJson,
  HoldfastError,
  revisionedConfigurationFromJson,
} from '@holdfast/model';
import { encodeAuditAction } from '@holdfast/protocol';
import { fetchConfiguration } from '../configuration/edit-configuration.ts';
import { clusterTimeMs } from '../configuration/timed-edit.ts';

export interface Version {
  readonly version: number;
  readonly atMs: number;
  readonly who: string;
  /** The command that made the change, as reported by the client. */
  readonly reason: string;
  /** One line for each value that was changed. */
  readonly difference: readonly string[];
}

/** Fetches the retained configuration versions, oldest first. @throws HoldfastError */
export async function fetchVersions(client: ControlClient, sinceMs: number): Promise<Version[]> {
  const untilMs = await clusterTimeMs(client);
  const { events } = await client.history({ sinceMs, untilMs, words: ['"version":'] });
  return events.flatMap(versionOf).sort((one, other) => one.version - other.version);
}

function versionOf({ event, atMs, fields }: HistoryEvent): Version[] {
  const { version, who, reason = '', difference = [] } = fields as Partial<Version>;
  if (event !== 'audit' || version === undefined) return [];
  return [{ version, atMs, who: String(who), reason, difference }];
}

/**
 * Returns a predicate for whether a node was already a member when a version was committed. A node counts as a member
 * unless the retained history shows that it joined later. @throws HoldfastError
 */
export async function fetchMembership(
  client: ControlClient,
  name: string,
): Promise<(node: string) => boolean> {
  // A version that changed only runtime records is not listed, so use the newest listed version before it.
  const earlier = (await fetchVersions(client, 0)).filter((each) => each.version <= versionNumber(name));
  const atMs = earlier.reduce((newest, each) => Math.max(newest, each.atMs), 0);
  const { events } = await client.history({
    sinceMs: atMs,
    untilMs: await clusterTimeMs(client),
    words: [' joined'],
  });
  const actions = new Set(events.map(({ fields }) => fields.action));
  return (node) => !actions.has(encodeAuditAction({ kind: 'joined', node }));
}

function versionNumber(name: string): number {
  return Number(/^v?(\d+)$/.exec(name)?.[1] ?? Number.NaN);
}

/**
 * Fetches a configuration version by name: `17`, `v17` or `now`. @throws HoldfastError USAGE, NOT_KEPT
 * @param read returns the present configuration
 */
export async function fetchVersion(
  client: ControlClient,
  name: string,
  read = () => fetchConfiguration(client),
): Promise<Configuration> {
  const state = await read();
  if (name === 'now') return state.configuration;
  const version = versionNumber(name);
  if (!Number.isSafeInteger(version))
    throw new HoldfastError('USAGE', {
      problem: `invalid version "${name}": expected a number from "holdfast configure versions", or "now"`,
    });
  if (version === state.counter) return state.configuration;
  const { base, changes } = await client.historyVersion(version);
  let configuration = revisionedConfigurationFromJson(base);
  for (const change of changes) {
    const { operations } = changeFromJson(change);
    // Drop the expected revisions, which were already checked when the change was committed.
    const unconditional = operations.map(({ expectedRevision: _, ...operation }) => operation);
    const next = applyChange(configuration, { operations: unconditional as typeof operations });
    if (next instanceof HoldfastError) throw next;
    configuration = next;
  }
  return configuration.configuration;
}
