import type { ClaimReport } from '@holdfast/protocol';
import { type Cluster, sendRequest } from '../cluster.ts';
import { type CommandCall, CommandFailure, EXIT, succeed, type ToolResult } from '../command-call.ts';

/** A request to update, delete or query a claim. Only an update uses `value`. */
export interface ClaimCommand {
  readonly command: string;
  readonly name: string;
  readonly value: string;
}

/**
 * Implements the Holdfast extension `attrd_updater --claim`: a cluster-wide name that at most one instance holds at a
 * time. @throws CommandFailure with `EXIT.exists` if another instance holds it
 */
export async function claim(
  { environment }: CommandCall,
  cluster: Cluster,
  { command, name, value }: ClaimCommand,
): Promise<ToolResult> {
  if (command !== 'update' && command !== 'delete' && command !== 'query')
    throw new CommandFailure(EXIT.usage, '--claim requires --update, --delete or --query');
  const instance = environment.OCF_RESOURCE_INSTANCE ?? '';
  const update = command === 'query' ? {} : { value: command === 'delete' ? null : value };
  const request = { kind: 'claim', name, copy: instance, ...update, origin: 'agent' } as const;
  const owner = (await sendRequest(cluster, request)) as ClaimReport | null;
  if (command === 'delete') return succeed('');
  if (!owner) throw new CommandFailure(EXIT.configuration, `${name} is not claimed`);
  const line = `name="${name}" host="${owner.node}" value="${owner.value}"\n`;
  if (command === 'query') return succeed(line);
  if (owner.node === cluster.self && owner.copy === instance) return succeed('');
  throw new CommandFailure(EXIT.exists, `${name} is claimed by ${owner.copy} on ${owner.node}`, line);
}
