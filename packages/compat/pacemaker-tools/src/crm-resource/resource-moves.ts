import {
  banNode,
  type ConfigurationDraft,
  clearMoves,
  commandTarget,
  findInBlocks,
  movesOf,
  preferNode,
  type Statement,
  statementId,
} from '@holdfast/formats';
import {
  addDuration,
  datePosition,
  formatUtc,
  isTrue,
  parseCalendarDuration,
  primitivesOf,
  type Resource,
} from '@holdfast/model';
import type { CopyReport, ResourceReport } from '@holdfast/protocol';
import { type Cluster, nodeName, requireNodeState } from '../cluster.ts';
import { CommandFailure, EXIT } from '../command-call.ts';
import { unseenInstances } from '../last-known-state.ts';
import type { GivenOptions } from '../read-options.ts';

interface Subject {
  readonly cluster: Cluster;
  readonly draft: ConfigurationDraft;
  readonly resource: Resource;
}

/** The node that a resource is moved to or banned from. */
export interface MoveTarget {
  readonly command: 'ban' | 'move';
  readonly node: string;
  /** The current node, which a forced move also bans. */
  readonly from?: string | undefined;
}

/** Returns the instances of a resource, or of its members, that are not known to be stopped. */
export async function activeInstances(
  cluster: Cluster,
  { id }: Resource,
  { withExited = true } = {},
): Promise<CopyReport[]> {
  requireNodeState(cluster);
  const { resources } = await cluster.status();
  return resources
    .filter((each) => each.id === id || each.parents.includes(id))
    .flatMap((each) => instancesIn(each, { withExited }));
}

/** Returns the instances in a report that are not known to be stopped. */
export function instancesIn(
  report: ResourceReport,
  { withExited }: { readonly withExited: boolean },
): CopyReport[] {
  const { copies = [], lastSeen = [], exitedOn } = report;
  const seen = [...copies, ...lastSeen].filter(({ role }) => role !== 'Stopped');
  return (seen.length > 0 ? seen : unseenInstances(report)).filter(
    ({ node }) => withExited || !exitedOn?.includes(node),
  );
}

/** Like `activeInstances`, without those whose process is known to have exited. @throws CommandFailure */
export function runningInstances(cluster: Cluster, resource: Resource): Promise<CopyReport[]> {
  return activeInstances(cluster, resource, { withExited: false });
}

/**
 * Resolves the node of a move or ban. Without `--node`, the command becomes a ban of the node of the only active
 * instance, or else of the promoted one.
 * @throws CommandFailure if there is no such node, or more than one
 */
export async function moveTargetOf(
  given: GivenOptions,
  { cluster, resource, command }: Omit<Subject, 'draft'> & { readonly command: MoveTarget['command'] },
): Promise<MoveTarget> {
  const named = nodeOf(given, cluster);
  const instances = await activeInstances(cluster, resource);
  const active = [...new Set(instances.map(({ node }) => node))];
  if (named !== undefined) {
    const isThere = active.length === 1 && active[0] === named;
    if (command === 'move' && isThere && !given.has('force'))
      throw new CommandFailure(EXIT.exists, 'Error performing operation: Requested item already exists');
  }
  const promoted = [...new Set(instances.flatMap(({ node, role }) => (role === 'Promoted' ? [node] : [])))];
  const [node, ...others] = active.length === 1 ? active : promoted;
  if (named !== undefined) {
    const isForced = command === 'move' && given.has('force') && others.length === 0 && node !== named;
    return { command, node: named, from: isForced ? node : undefined };
  }
  if (node !== undefined && others.length === 0) return { command: 'ban', node };
  const places = `active in ${active.length} locations (promoted in ${promoted.length})`;
  const problem = `Resource '${resource.id}' not moved: ${places}.\nSpecify the node with --node`;
  throw new CommandFailure(EXIT.usage, problem);
}

/** Adds the location constraints for a move or ban to the draft. Returns the message to print. */
export function moveOrBan(
  given: GivenOptions,
  { cluster, draft, resource, command, node, from }: Subject & MoveTarget,
): string {
  const { id } = resource;
  const until = untilOf(given.get('lifetime'), cluster.timeMs?.() ?? Date.now());
  // Only a move ignores `--promoted` for a resource that is not promotable. A ban without the role would stop the
  // resource.
  const isIgnored = given.has('promoted') && command === 'move' && !canBePromoted(draft, id);
  const isAboutPromoted = given.has('promoted') && !isIgnored;
  const options = { ...(isAboutPromoted ? { role: 'Promoted' } : {}), ...(until && { until }) };
  const ignored = isIgnored ? `Ignoring --promoted option: ${id} is not promotable\n` : '';
  const end = until === undefined ? ignored : `${ignored}Migration will take effect until: ${until}\n`;
  if (command === 'move') {
    // An earlier ban of the target node would prevent the move.
    clearMoves(draft, id, node);
    preferNode(draft, id, { node, ...options });
  }
  const banned = command === 'move' ? from : node;
  if (banned === undefined) return end;
  banNode(draft, id, { node: banned, ...options });
  const doing = isAboutPromoted ? 'being promoted' : 'running';
  return [
    end,
    `WARNING: Creating rsc_location constraint 'cli-ban-${id}-on-${banned}' with a score of -INFINITY `,
    `for resource ${id} on ${banned}.\n`,
    `\tThis will prevent ${id} from ${doing} on ${banned} until the constraint is removed `,
    'using the clear option or by editing the CIB with an appropriate tool\n',
    `\tThis will be the case even if ${banned} is the last node in the cluster\n`,
  ].join('');
}

/** Converts an ISO 8601 lifetime to the time at which it expires. @throws CommandFailure */
function untilOf(lifetime: string | undefined, nowMs: number): string | undefined {
  if (lifetime === undefined) return undefined;
  const duration = parseCalendarDuration(lifetime);
  if (duration) return formatUtc(addDuration(Math.floor(nowMs / 1000), duration));
  throw new CommandFailure(
    EXIT.usage,
    `Invalid duration specified: ${lifetime}\nUse an ISO 8601 duration, such as PT1H (one hour) or P1D (one day)`,
  );
}

/**
 * Removes the move and ban constraints of one resource or of all, or with `--expired` only the expired ones. `--node`
 * limits this to one node, but `--force` then also removes a move to another node.
 */
export function clearConstraints(
  given: GivenOptions,
  { cluster, draft, resource }: Omit<Subject, 'resource'> & { readonly resource: Resource | undefined },
): string {
  const node = nodeOf(given, cluster);
  const resources = resource ? [resource] : draft.configuration().resources.flatMap(withMembers);
  const members = cluster.nodes().map(({ name }) => name);
  const found = resources.flatMap(({ id }) => {
    const own = movesOf(draft, id, node, members);
    const isMove = (each: Statement): boolean => statementId(each) === `cli-prefer-${id}`;
    const moves = given.has('force') && node !== undefined ? movesOf(draft, id).filter(isMove) : [];
    return [...own.filter((each) => !isMove(each)).sort(byId), ...new Set([...own.filter(isMove), ...moves])];
  });
  const removed = found
    .filter((each) => !given.has('expired') || isExpired(each))
    .map((each) => statementId(each) ?? '');
  if (removed.length > 0) draft.delete(removed);
  return removed.map((id) => `Removing constraint: ${id}\n`).join('');
}

function byId(one: Statement, other: Statement): number {
  return (statementId(one) ?? '') < (statementId(other) ?? '') ? -1 : 1;
}

/** Returns the resource followed by all resources that it contains. */
export function withMembers(resource: Resource): Resource[] {
  if (resource.kind === 'group') return [resource, ...resource.members];
  if (resource.kind === 'clone') return [resource, ...withMembers(resource.child)];
  return [resource, ...primitivesOf(resource).filter((own) => own !== resource)];
}

function canBePromoted(draft: ConfigurationDraft, id: string): boolean {
  const target = draft.get(commandTarget(draft, id));
  return target.kind === 'clone' && isTrue(findInBlocks(target.clone.meta, 'promotable'));
}

/** Whether the statement is a location constraint whose date rule has expired. */
export function isExpired(statement: Statement): statement is Extract<Statement, { kind: 'constraint' }> {
  if (statement.kind !== 'constraint' || statement.constraint.kind !== 'location') return false;
  const dates = statement.constraint.rules.flatMap(({ expressions }) => expressions);
  const context = { nowSeconds: Math.floor(Date.now() / 1000) };
  return dates.some((each) => each.kind === 'date' && datePosition(each, context) === 'after');
}

function nodeOf(given: GivenOptions, cluster: Cluster): string | undefined {
  const wanted = given.get('node');
  if (wanted === undefined) return undefined;
  const node = nodeName(cluster, wanted);
  if (node === undefined) throw new CommandFailure(EXIT.noSuchObject, `Node '${wanted}' not found`);
  return node;
}
