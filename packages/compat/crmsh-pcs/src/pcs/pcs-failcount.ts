import { formatScore, type NodeState, parseDurationMs, parseScore } from '@holdfast/model';
import { usageError } from './pcs-arguments.ts';
import { refuseUnknownOptions, valuesOf } from './pcs-nvpairs.ts';

/** Selects the fail counts to show. An absent field matches everything. */
interface FailureFilter {
  readonly resource?: string | undefined;
  readonly node?: string;
  readonly operation?: string;
  /** The interval as typed, for display. */
  readonly interval?: string;
}

interface FailCount {
  readonly resource: string;
  readonly node: string;
  readonly operation: string;
  readonly intervalMs: number;
  readonly count: number;
}

/**
 * Returns the formatter for `failcount show [ID] [node=NODE] [operation=NAME [interval=TIME]] [--full]`, which reads
 * the transient node attributes.
 * @throws HoldfastError USAGE
 */
export function failuresView(
  words: readonly string[],
  isFull: boolean,
): (nodes: readonly NodeState[]) => string[] {
  const [resource, ...others] = words.filter((each) => !each.includes('='));
  const filter: FailureFilter = { resource, ...valuesOf(words.filter((each) => each.includes('='))) };
  refuseUnknownOptions('failcount', Object.keys(filter), ['resource', 'node', 'operation', 'interval']);
  if (others.length > 0 || (filter.interval !== undefined && filter.operation === undefined))
    throw usageError('usage: pcs resource failcount show [ID] [node=NODE] [operation=NAME [interval=TIME]]');
  return (nodes) => {
    const found = nodes.flatMap(failuresOn).filter((each) => isTranslatedTool(each, filter));
    if (found.length === 0) return [`No failcounts${filterText(filter)}`];
    const resources = [...new Set(found.map((each) => each.resource))].sort();
    return resources.flatMap((id) => [
      `Failcounts${filterText({ ...filter, resource: id })}`,
      ...nodeLines(
        found.filter((each) => each.resource === id),
        isFull,
      ),
    ]);
  };
}

function failuresOn({ name: node, transientAttributes }: NodeState): FailCount[] {
  const pairs = transientAttributes.flatMap((block) => block.pairs);
  return pairs.flatMap(({ name = '', value = '' }) => {
    const [, resource, operation, ms] = /^fail-count-(.+)#(.+)_(\d+)$/.exec(name) ?? [];
    if (resource === undefined || operation === undefined) return [];
    return [{ resource, node, operation, intervalMs: Number(ms), count: parseScore(value) ?? 0 }];
  });
}

function isTranslatedTool(
  failures: FailCount,
  { resource, node, operation, interval }: FailureFilter,
): boolean {
  return (
    (resource === undefined || resource === failures.resource) &&
    (node === undefined || node === failures.node) &&
    (operation === undefined || operation === failures.operation) &&
    (interval === undefined || parseDurationMs(interval) === failures.intervalMs)
  );
}

/** Describes a filter: ` for operation 'monitor' with interval '10' of resource 'web' on node 'n1'`. */
function filterText({ resource, node, operation, interval }: FailureFilter): string {
  return [
    operation === undefined ? '' : ` for operation '${operation}'`,
    interval === undefined ? '' : ` with interval '${interval}'`,
    resource === undefined ? '' : ` ${operation === undefined ? 'for' : 'of'} resource '${resource}'`,
    node === undefined ? '' : ` on node '${node}'`,
  ].join('');
}

function nodeLines(failures: readonly FailCount[], isFull: boolean): string[] {
  const nodes = [...new Set(failures.map(({ node }) => node))].sort();
  return nodes.flatMap((node) => {
    const own = failures.filter((each) => each.node === node);
    if (!isFull) return [`  ${node}: ${formatScore(own.reduce((sum, { count }) => sum + count, 0))}`];
    const lines = own.map((each) => `    ${each.operation} ${each.intervalMs}ms: ${formatScore(each.count)}`);
    return [`  ${node}:`, ...lines.sort()];
  });
}
