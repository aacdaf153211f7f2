import type { ClaimReport } from '@holdfast/protocol';
import { ask, type Cluster } from '../cluster.ts';
import { type CommandAnswer, type CommandCall, CommandFailure, EXIT, say } from '../command-call.ts';

/** A request to update, delete or query a claim. Only an update uses `value`. */
export interface ClaimWish {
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
  { command, name, value }: ClaimWish,
): Promise<CommandAnswer> {
  if (command !== 'update' && command !== 'delete' && command !== 'query')
    throw new CommandFailure(EXIT.usage, '--claim goes with --update, --delete or --query');
  const copy = environment.OCF_RESOURCE_INSTANCE ?? '';
  const said = command === 'query' ? {} : { value: command === 'delete' ? null : value };
  const request = { kind: 'claim', name, copy, ...said, origin: 'agent' } as const;
  const owner = (await ask(cluster, request)) as ClaimReport | null;
  if (command === 'delete') return say('');
  if (!owner) throw new CommandFailure(EXIT.config, `Nobody has claimed ${name}`);
  const line = `name="${name}" host="${owner.node}" value="${owner.value}"\n`;
  if (command === 'query') return say(line);
  if (owner.node === cluster.self && owner.copy === copy) return say('');
  throw new CommandFailure(EXIT.exists, `${name} is claimed by ${owner.copy} on ${owner.node}`, line);
}
