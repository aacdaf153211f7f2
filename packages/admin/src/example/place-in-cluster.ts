import type { ConfigurationDraft } from '@holdfast/formats';
import { type Configuration, findSharedAddresses, HoldfastError } from '@holdfast/model';

/** @throws HoldfastError USAGE when a design is for a machine that is no member of the cluster */
export function demandMembers(machines: readonly string[], members: readonly string[]): void {
  const stranger = machines.find((each) => !members.includes(each));
  if (stranger !== undefined) refuse(`${stranger} is no member of this cluster (${members.join(', ')})`);
}

/**
 * Statement that keeps a design on its machines; nothing when all members are. The others may lack what it needs, or
 * have the same service for another purpose, so that nobody looks for it there.
 * @param members of the cluster, if it is known
 */
export function ownMachinesOnly(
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
  return `\n# It is for ${machines.join(', ')} alone.\nlocation ${name}-machines ${place}\n`;
}

/** Makes a change that is refused if it gives away an address that another resource has. @throws HoldfastError USAGE */
export function withoutTakenAddress(draft: ConfigurationDraft, edit: () => void): void {
  const problems = (): string[] => findSharedAddresses(draft.configuration()).map(({ problem }) => problem);
  const before = problems();
  edit();
  const taken = problems().find((each) => !before.includes(each));
  if (taken !== undefined) refuse(taken);
}

function refuse(problem: string): never {
  throw new HoldfastError('USAGE', { problem });
}
