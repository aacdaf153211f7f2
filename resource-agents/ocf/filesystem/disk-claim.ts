import { type AgentContext, AgentError, Claim } from '@holdfast/agent-sdk';
import { resourceIdOf } from '@holdfast/model';

/**
 * A claim belongs to one resource and ends with its stop, but several resources may mount a filesystem on one node. So
 * a filesystem has this many claims. Each resource takes one, and then looks for another node among the holders of the
 * rest.
 */
const CLAIMS_PER_DISK = 8;
/** Exit codes of `attrd_updater --claim --query`. Pacemaker's program rejects the option. */
const QUERY = { held: 0, free: 78, usage: 64, notInstalled: 127 } as const;
/** Ends the value of a read-only mount's claim. No id contains it. */
const READER = '/ro';

interface Holder {
  readonly node: string;
  readonly resource: string;
  readonly isReader: boolean;
}

/**
 * Waits until no other resource has a filesystem mounted on another node, and keeps such resources waiting until this
 * one has stopped. The UUID identifies the filesystem under every name of its device.
 * @param isWriter false for a read-only mount, which may share the filesystem with others of its kind
 * @throws AgentError at the timeout
 */
export async function claimDisk(context: AgentContext, uuid: string, isWriter: boolean): Promise<void> {
  const names = Array.from({ length: CLAIMS_PER_DISK }, (_, at) => `filesystem-${uuid}-${at}`);
  let obstacle: string | undefined;
  const isClear = async () => {
    obstacle = await tryClaim(context, names, isWriter);
    return obstacle === undefined;
  };
  if (!(await context.waitUntil(isClear))) throw new AgentError(obstacle ?? '');
}

/** Returns what stands in the way, or undefined if the resource may mount. */
async function tryClaim(
  context: AgentContext,
  names: readonly string[],
  isWriter: boolean,
): Promise<string | undefined> {
  const unknown = 'the cluster does not answer whether another node has mounted the filesystem';
  const first = await query(context, names[0]!);
  // Without Holdfast there is no record of other nodes.
  if (first.code === QUERY.usage || first.code === QUERY.notInstalled) return undefined;
  if (first.code !== QUERY.held && first.code !== QUERY.free) return unknown;
  // A resource that waits takes no claim, which would be an entry in the log at each attempt.
  if (await isRival(context, first.holder, isWriter)) return describe(first.holder!);
  let own: Claim | undefined;
  for (const name of names) {
    const claim = new Claim(context, name);
    const isTaken = await claim.take(resourceIdOf(context.instance) + (isWriter ? '' : READER));
    if (isTaken === undefined) return unknown;
    if (!isTaken) continue;
    own = claim;
    break;
  }
  for (const { code, holder } of await Promise.all(names.map((name) => query(context, name)))) {
    if (code !== QUERY.held && code !== QUERY.free) return unknown;
    if (!(await isRival(context, holder, isWriter))) continue;
    // Two resources that kept their claims would wait for each other.
    await own?.release();
    return describe(holder!);
  }
  return undefined;
}

async function query(context: AgentContext, name: string): Promise<{ code: number; holder?: Holder }> {
  const { code, stdout } = await context.run('attrd_updater', ['--claim', '--name', name, '--query']);
  const [, node, value = ''] = /host="([^"]*)" value="([^"]*)"/.exec(stdout) ?? [];
  const resource = value.replace(READER, '');
  return node === undefined ? { code } : { code, holder: { node, resource, isReader: resource !== value } };
}

/**
 * The cluster itself keeps one resource from running twice, so its own claim elsewhere is a leftover. So is the claim
 * of a node that has been fenced from the storage, which keeps its claims.
 */
async function isRival(
  context: AgentContext,
  holder: Holder | undefined,
  isWriter: boolean,
): Promise<boolean> {
  if (holder?.isReader && !isWriter) return false;
  if (!holder || holder.node === context.nodeName || holder.resource === resourceIdOf(context.instance))
    return false;
  const fenced = `//node_state[@uname='${holder.node}' and @expected='down']`;
  return (await context.run('cibadmin', ['--query', '--xpath', fenced, '--no-children'])).code !== 0;
}

function describe({ node, resource }: Holder): string {
  return (
    `${resource} has mounted the same filesystem on ${node}: put both resources into one group, ` +
    'or set meta node-local=true if this device is a copy with the same UUID'
  );
}
