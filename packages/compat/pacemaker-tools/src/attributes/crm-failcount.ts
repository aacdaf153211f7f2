import { formatScore, INFINITY_SCORE, parseDurationMs, parseScore } from '@holdfast/model';
import { type Cluster, nodeName, requireNodeState, sendRequest } from '../cluster.ts';
import { type CommandCall, CommandFailure, EXIT, succeed, type ToolResult } from '../command-call.ts';
import { lastOf, type OptionRule, readOptions } from '../read-options.ts';

const RULES: readonly OptionRule[] = [
  { names: ['query', 'G', 'get-value'], value: 'none' },
  { names: ['delete', 'D', 'delete-attr'], value: 'none' },
  // Accepted because the legacy way to clear a fail count is to set it to 0.
  { names: ['update', 'v', 'attr-value'], value: 'text' },
  { names: ['id', 'i'], value: 'text' },
  { names: ['resource', 'r', 'resource-id'], value: 'text' },
  { names: ['operation', 'n'], value: 'text' },
  { names: ['interval', 'I'], value: 'text' },
  { names: ['node', 'N', 'U'], value: 'text' },
  { names: ['quiet', 'q', 'Q'], value: 'none' },
  { names: ['verbose', 'V'], value: 'none' },
];

/** Implements `crm_failcount`, which queries or clears a resource's fail count on a node. */
export async function crmFailcount(call: CommandCall, cluster: Cluster): Promise<ToolResult> {
  const given = readOptions(call.args, RULES);
  const resource = given.get('resource');
  if (resource === undefined) throw new CommandFailure(EXIT.usage, 'error: resource name required');
  const command = given.get('update') === '0' ? 'delete' : lastOf(given, ['query', 'delete']);
  if (command === undefined) throw new CommandFailure(EXIT.usage, 'one of -G, -D is required');
  const wanted = given.get('node') ?? cluster.self;
  const node = nodeName(cluster, wanted);
  if (node === undefined) throw new CommandFailure(EXIT.noSuchObject, `Node '${wanted}' not found`);
  const operation = given.get('operation');
  const interval = given.get('interval');
  // An operation given without an interval gets interval 0, which selects the non-recurring operation.
  const isAny = interval === undefined && operation === undefined;
  const intervalMs = isAny ? undefined : (parseDurationMs(interval ?? '0') ?? 0);
  if (command === 'delete') {
    const only = operation === undefined ? {} : { operation };
    await sendRequest(cluster, { kind: 'cleanup', resource, node, ...only, origin: 'agent' });
    return succeed(`Cleaned up ${resource} on ${node}\n`);
  }
  const count = formatScore(await countOf(cluster, { resource, node, operation, intervalMs }));
  const name = `fail-count-${resource}${operation === undefined ? '' : `#${operation}_${intervalMs ?? 0}`}`;
  return succeed(given.has('quiet') ? `${count}\n` : `scope=status  name=${name} value=${count}\n`);
}

interface FailCountFilter {
  readonly resource: string;
  readonly node: string;
  readonly operation: string | undefined;
  /** Undefined matches any interval. */
  readonly intervalMs: number | undefined;
}

/** Sums the matching fail counts: from the local attributes for this node, else from the leader's status. */
async function countOf(
  cluster: Cluster,
  { resource, node, operation, intervalMs }: FailCountFilter,
): Promise<number> {
  requireNodeState(cluster, node);
  const matches = (each: string) => operation === undefined || each === operation;
  if (node !== cluster.self) {
    const { failures } = await cluster.status();
    const own = failures.filter((each) => each.resource === resource && each.node === node);
    return sum(own.filter((each) => matches(each.operation)).map(({ failCount }) => failCount));
  }
  const prefix = `fail-count-${resource}#`;
  const own = Object.entries(cluster.attributesOf(node)).filter(([name]) => name.startsWith(prefix));
  const matching = own.filter(([name]) => {
    const [, done = '', ms] = /^(.*)_(\d+)$/.exec(name.slice(prefix.length)) ?? [];
    return matches(done) && (intervalMs === undefined || Number(ms) === intervalMs);
  });
  return sum(matching.map(([, value]) => parseScore(value) ?? 0));
}

function sum(counts: readonly number[]): number {
  return Math.min(
    INFINITY_SCORE,
    counts.reduce((total, count) => total + count, 0),
  );
}
