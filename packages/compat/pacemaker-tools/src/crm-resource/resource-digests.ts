import { type Resource, resourceIdOf } from '@holdfast/model';
import {
  type ClusterState,
  isParameter,
  manualActionAttributes,
  parameterDigest,
  unpackCluster,
} from '@holdfast/policy-engine';
import type { Cluster } from '../cluster.ts';
import { type CommandCall, CommandFailure, EXIT, succeed, type ToolResult } from '../command-call.ts';
import { currentInformation } from '../last-known-state.ts';
import type { GivenOptions } from '../read-options.ts';
import { resultXml } from '../result-xml.ts';

/** Implements `crm_resource --digests`, which prints a resource's parameter digests. @throws CommandFailure */
export async function digests(
  call: CommandCall,
  cluster: Cluster,
  request: {
    readonly given: GivenOptions;
    readonly resource: Resource;
    readonly node: string | undefined;
    /** Overrides of the configured parameters, to preview the effect of a change. */
    readonly parameters: Readonly<Record<string, string>>;
  },
): Promise<ToolResult> {
  const { given, resource, node, parameters: overrides } = request;
  if (node === undefined) throw new CommandFailure(EXIT.usage, 'Must supply a node name with -N');
  const inner = resource.kind === 'clone' ? resource.child : resource;
  if (inner.kind !== 'primitive')
    throw new CommandFailure(EXIT.software, `We can only process primitive resources, not ${resource.id}`);
  const state = unpackCluster(await currentInformation(cluster, await cluster.status()));
  const attributes = manualActionAttributes(state, { resource: inner.id, node, task: 'start' }) ?? {};
  const all = Object.entries({ ...attributes, ...overrides }).filter(([name]) => isParameter(name));
  const hidden = secretsOf(state, inner.id, node);
  const sets = [
    { type: 'all', text: 'all', parameters: all },
    { type: 'nonprivate', text: 'non-private', parameters: all.filter(([name]) => !hidden.has(name)) },
  ].map((each) => ({ ...each, hash: parameterDigest(new Map(each.parameters)) }));
  if (given.get('output-as') !== 'xml')
    return succeed(sets.map(({ hash, text }) => `${hash} (${text} parameters)\n`).join(''));
  const children = sets.map(({ type, hash, parameters }) => ({
    name: 'digest',
    attributes: { type, hash },
    children: [{ name: 'parameters', attributes: Object.fromEntries(parameters), children: [] }],
  }));
  const about = { resource: resource.id, node, task: 'start', interval: '0ms' };
  return succeed(resultXml(call, [{ name: 'digests', attributes: about, children }]));
}

/** Returns the parameters that the resource's operation history on the node marks as private. */
function secretsOf({ input }: ClusterState, resource: string, node: string): ReadonlySet<string> {
  const histories = input.status.nodes.find(({ name }) => name === node)?.resources ?? [];
  const records = histories
    .filter(({ id }) => resourceIdOf(id) === resource)
    .flatMap(({ operations }) => operations);
  return new Set(records.flatMap(({ opSecureParams = '' }) => opSecureParams.split(/\s+/)));
}
