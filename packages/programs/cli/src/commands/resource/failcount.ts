import { readState } from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { formatScore, HoldfastError, type NameValue, type NodeState, parseScore } from '@holdfast/model';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';
import { notReported, unknownHere } from '../../command/unknown-here.ts';

export class ResourceFailcount extends HoldfastCommand {
  static override summary = 'Show, clear or set the fail count of a resource on a node.';
  static override examples = [
    '<%= config.bin %> resource failcount web show',
    '<%= config.bin %> resource failcount web delete n1',
  ];
  static override usage = 'resource failcount ID show|delete|set [NODE] [COUNT]';
  static override args = {
    id: Args.string({ description: 'Resource ID', required: true }),
    action: Args.string({
      description: 'Action to perform: show the fail count, delete the failures, or set the fail count',
      required: true,
      options: ['show', 'delete', 'set'],
    }),
    node: Args.string({ description: 'Node name; optional for show, which then lists all nodes' }),
    value: Args.string({
      description: 'New fail count for set: a number or INFINITY; 0 clears the failures',
    }),
  };

  override async run(): Promise<{ failcount: string }> {
    const { args, flags } = await this.parse(ResourceFailcount);
    const { id, action, node } = args;
    const wanted = action === 'set' ? parseFailCount(args.value) : '0';
    const client = this.client(flags);
    const reader = this.reader(flags);
    const now = action === 'show' ? await reader.state() : await readState(client);
    const only = reader.staleness?.node;
    const isReported = (name: string) => name === (only ?? name) && !reader.unreported.includes(name);
    if (node === undefined) return this.#showAllNodes(action, id, now?.status.nodes ?? [], isReported);
    const state = now?.status.nodes.find((each) => each.name === node);
    const isKnown = state !== undefined || now?.configuration.nodes.some((each) => each.name === node);
    if (!isKnown) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id: node });
    if (only !== undefined && only !== node) throw unknownHere('fail counts', node);
    if (!isReported(node)) throw notReported(node);
    const counts = countsOf(state, id);
    if (action === 'set' && wanted !== '0') {
      const failcount = sumOf(await setCounts(client, { id, node, counts, wanted }));
      this.printLines(`fail count of ${id} on ${node}: ${failcount}`);
      return { failcount };
    }
    if (action !== 'show') {
      for (const { name = '' } of counts)
        await client.attribute({ node, name, value: null, lifetime: 'reboot' });
      // Without a cleanup, the failed operation would remain in the history and in the status.
      if (!this.fileOf(flags)) await client.cleanup({ resource: id, node });
      this.printLines(`cleared the failures of ${id} on ${node}`);
      return { failcount: '0' };
    }
    const failcount = sumOf(counts);
    this.printLines(`scope=status  name=fail-count-${id} value=${failcount}`);
    return { failcount };
  }

  #showAllNodes(
    action: string,
    id: string,
    nodes: readonly NodeState[],
    isReported: (node: string) => boolean,
  ): { failcount: string } {
    if (action !== 'show') throw new HoldfastError('USAGE', { problem: 'missing node name' });
    const isKnown = ({ name }: NodeState) => isReported(name);
    for (const each of nodes)
      this.printLines(`${each.name}: ${isKnown(each) ? sumOf(countsOf(each, id)) : 'unknown'}`);
    if (!nodes.every(isKnown)) return { failcount: 'unknown' };
    return { failcount: sumOf(nodes.flatMap((each) => countsOf(each, id))) };
  }
}

function parseFailCount(text = ''): string {
  const count = parseScore(text);
  if (count !== undefined && count >= 0) return formatScore(count);
  throw new HoldfastError('USAGE', {
    problem: `invalid fail count "${text}": expected a non-negative integer or INFINITY`,
  });
}

/** Sets the fail count of every failed operation, as crmsh does. @throws HoldfastError USAGE if none failed */
async function setCounts(
  client: ControlClient,
  { id, node, counts, wanted }: { id: string; node: string; counts: readonly NameValue[]; wanted: string },
): Promise<NameValue[]> {
  if (counts.length === 0) {
    const instead = `to mark it as failed, run "holdfast tool crm_resource --fail -r ${id} -N ${node}"`;
    throw new HoldfastError('USAGE', { problem: `${id} has not failed on ${node}; ${instead}` });
  }
  for (const { name = '' } of counts)
    await client.attribute({ node, name, value: wanted, lifetime: 'reboot' });
  return counts.map((each) => ({ ...each, value: wanted }));
}

/** Returns a resource's fail count attributes on a node. Each operation has its own. */
function countsOf(state: NodeState | undefined, id: string): NameValue[] {
  const pairs = (state?.transientAttributes ?? []).flatMap((block) => block.pairs);
  return pairs.filter(({ name = '' }) => name.startsWith(`fail-count-${id}#`));
}

function sumOf(counts: readonly NameValue[]): string {
  if (counts.some(({ value }) => value === 'INFINITY')) return 'INFINITY';
  return String(counts.reduce((sum, { value }) => sum + Number(value ?? 0), 0));
}
