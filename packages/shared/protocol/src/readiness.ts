import { privateAttribute } from '@holdfast/model';

/**
 * - `unready`: a check fails that the active node passes, or a file of `same-files` is missing or outdated.
 * - `ahead`: a file differs from that of the active node in a way that may do no harm, as during a deployment.
 * - `upgrading`: a package manager has stopped the resource on the node, and is still running.
 * - `unchecked`: a check could not be made.
 */
const STATES = ['unready', 'ahead', 'upgrading', 'unchecked'] as const;

/** What a node has found out about a resource that it may have to start. A resource that is ready has no finding. */
export interface ReadinessFinding {
  readonly resource: string;
  readonly state: (typeof STATES)[number];
  /** A clause. */
  readonly reason: string;
}

/** The transient attribute with the findings that the policy engine reads. */
export const UNREADY_ATTRIBUTE = privateAttribute('unready');
/** The transient attribute with the findings that only the status reads. Its changes cause no transition. */
export const UNCHECKED_ATTRIBUTE = privateAttribute('unchecked');

/** The attribute is replicated in the log, so its size must not depend on what programs print. */
const MAX_REASONS = 50;
const MAX_REASON_CHARS = 300;
const OMITTED = `the node reports only ${MAX_REASONS} different reasons`;

/** Encodes findings as the value of an attribute. Returns undefined if there are none. */
export function findingsToText(findings: readonly ReadinessFinding[]): string | undefined {
  const kept = new Set([...new Set(findings.map(({ reason }) => reason))].slice(0, MAX_REASONS));
  const reasonOf = ({ reason }: ReadinessFinding) =>
    kept.has(reason) ? reason.slice(0, MAX_REASON_CHARS) : OMITTED;
  const groups = [...Map.groupBy(findings, (each) => `${each.state} ${reasonOf(each)}`).values()];
  const rows = groups.flatMap((group) =>
    group
      .slice(0, 1)
      .map((first) => [first.state, reasonOf(first), ...group.map(({ resource }) => resource)]),
  );
  return rows.length === 0 ? undefined : JSON.stringify(rows);
}

/** Decodes the value of an attribute. It skips what it does not understand, such as the states of a newer version. */
export function findingsFromText(text: string | undefined): ReadinessFinding[] {
  return rowsIn(text).flatMap(([name, reason = '', ...resources]) => {
    const state = STATES.find((each) => each === name);
    return state ? resources.map((resource) => ({ resource, state, reason })) : [];
  });
}

function rowsIn(text: string | undefined): string[][] {
  if (text === undefined) return [];
  const isRow = (row: unknown) => Array.isArray(row) && row.every((each) => typeof each === 'string');
  try {
    const rows: unknown = JSON.parse(text);
    return Array.isArray(rows) ? rows.filter(isRow) : [];
  } catch {
    return [];
  }
}
