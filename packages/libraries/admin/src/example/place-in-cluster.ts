import type { ConfigurationDraft } from '@holdfast/formats';
import { type Configuration, findSharedAddresses, HoldfastError } from '@holdfast/model';
import type { Example } from './read-example.ts';

/** @throws HoldfastError USAGE if one of an example's nodes is not a member of the cluster */
export function requireMembers(machines: readonly string[], members: readonly string[]): void {
  const unknownNode = machines.find((each) => !members.includes(each));
  if (unknownNode !== undefined)
    refuse(`${unknownNode} is not a node of this cluster (nodes: ${members.join(', ')})`);
}

/** @throws HoldfastError USAGE if the cluster lacks the clone of the example to which another one adds */
export function requireBase({ resources }: Configuration, name: string, base: Example): void {
  const [, clone] = /^clone (\S+)/m.exec(base.paragraphs.join('\n')) ?? [];
  if (!resources.some(({ id }) => id === clone))
    refuse(`example ${name} adds to the resource ${clone}: load the example ${base.name} first`);
}

/**
 * Returns a location constraint that confines an example to its nodes, or '' if it uses all nodes. Probes are disabled
 * elsewhere, as other nodes may lack the software or run the same service for another purpose.
 * @param members the cluster's nodes, if known
 */
export function restrictToNodes(
  name: string,
  { resources }: Configuration,
  machines: readonly string[],
  members: readonly string[] = machines,
): string {
  if (members.every((each) => machines.includes(each))) return '';
  const services = resources
    .filter((each) => each.kind !== 'primitive' || each.class !== 'stonith')
    .map(({ id }) => id);
  const others = machines.map((each) => `#uname ne ${each}`).join(' and ');
  const place = `{ ${services.join(' ')} } resource-discovery=never rule -inf: ${others}`;
  return `\n# Run these resources only on ${machines.join(', ')}.\nlocation ${name}-machines ${place}\n`;
}

/** Applies an edit. @throws HoldfastError USAGE if the edit reuses the IP address of another resource */
export function refuseAddressConflict(draft: ConfigurationDraft, edit: () => void): void {
  const problems = (): string[] => findSharedAddresses(draft.configuration()).map(({ problem }) => problem);
  const before = problems();
  edit();
  const taken = problems().find((each) => !before.includes(each));
  if (taken !== undefined) refuse(taken);
}

function refuse(problem: string): never {
  throw new HoldfastError('USAGE', { problem });
}
