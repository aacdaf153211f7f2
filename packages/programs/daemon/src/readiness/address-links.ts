import { HostLinks, LINK_QUERY } from '@holdfast/executor';
import { addressParameters, isOwnAddressAgent, type VirtualIp, virtualIpsOf } from '@holdfast/model';
import { type CheckResult, unchecked, unready } from './check-result.ts';
import type { CheckRunners } from './program-checks.ts';
import type { Subject } from './subjects.ts';
import type { Supplies } from './supplies.ts';

/** Returns the addresses that a resource adds to the interfaces of this host. */
export function addressesOf({
  primitive,
  parameters,
}: Subject): readonly Pick<VirtualIp, 'address' | 'nic'>[] {
  const { class: standard, provider = 'heartbeat', type = '' } = primitive;
  if (standard !== 'ocf' || parameters === undefined || parameters.network_namespace) return [];
  if (isOwnAddressAgent({ provider, type })) return virtualIpsOf({ provider, type }, parameters);
  const { ip, nic } = addressParameters({ provider, type }, parameters) ?? {};
  return ip === undefined ? [] : [{ address: ip, nic }];
}

export async function readLinks(runner: CheckRunners['runner']): Promise<HostLinks | undefined> {
  return HostLinks.from(await runner.run({ ...LINK_QUERY, environment: {} }));
}

/** Finds an address whose link is dead on this host. No agent's `validate-all` action looks at that. */
export async function checkLinks(
  subject: Subject,
  supplies: Supplies,
  { runner }: Pick<CheckRunners, 'runner'>,
): Promise<CheckResult> {
  const addresses = addressesOf(subject);
  if (addresses.length === 0) return undefined;
  const links = await readLinks(runner);
  if (links === undefined) return unchecked('the interfaces cannot be listed');
  const [problem] = addresses.flatMap(({ address, nic }) => links.problemOf(address, nic) ?? []);
  if (problem === undefined) return undefined;
  const { reason, isOff } = problem;
  // Pacemaker's agents switch their interface on.
  if (isOff && subject.primitive.provider !== 'holdfast')
    return unchecked(`${reason} until the address starts`);
  return supplies.isAnything ? unchecked(`an earlier start may cure this: ${reason}`) : unready(reason);
}
