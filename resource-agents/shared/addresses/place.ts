import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type AgentContext, ArgumentError, unlessAbsent } from '@holdfast/agent-sdk';
import { isInNetwork, type NetworkInterface } from '../../shared/network/network.ts';
import { writeRunFile } from '../../shared/processes/run-files.ts';
import { bootId, updateMarker } from './host-address.ts';

/** Where on this host an address belongs. */
export interface Place {
  readonly nic: string;
  readonly prefix: number;
  /** Whether the interface has another address in the same subnet. */
  readonly isInSubnet: boolean;
}

/** An address, with its interface and prefix length if they are configured. */
export interface WantedPlace {
  readonly address: string;
  readonly nic: string | undefined;
  readonly prefix: number | undefined;
}

/** Returns the interface and prefix length: as configured, or else those of the address's subnet. */
export function findPlace(
  { address, nic, prefix }: WantedPlace,
  all: readonly NetworkInterface[],
): Place | ArgumentError {
  if (nic !== undefined && !all.some((each) => each.ifname === nic))
    return new ArgumentError(`interface ${nic} does not exist on this node`);
  for (const each of all) {
    if (nic !== undefined && each.ifname !== nic) continue;
    const network = each.addr_info.find((own) => own.local !== address && isInNetwork(address, own));
    if (network !== undefined)
      return { nic: each.ifname, prefix: prefix ?? network.prefixlen, isInSubnet: true };
  }
  if (nic !== undefined)
    return { nic, prefix: prefix ?? (address.includes(':') ? 128 : 32), isInSubnet: false };
  // systemd-networkd and NetworkManager remove the host's own addresses from an interface that has no carrier.
  const unplugged = withoutCarrier(all).join(', ');
  const advice = unplugged ? `check the cable of ${unplugged}, or set` : 'set';
  return new ArgumentError(
    `no interface on this node is in the subnet of ${address}: ${advice} the parameter nic`,
  );
}

/** Returns the names of the interfaces that are switched on but have no carrier. */
export function withoutCarrier(all: readonly NetworkInterface[]): string[] {
  return all.filter(({ flags }) => flags.includes('NO-CARRIER')).map(({ ifname }) => ifname);
}

/** Records where a start has added the address. */
export function recordPlace(context: AgentContext, place: Place): void {
  updateMarker(context, () => writeRunFile(placeFile(context), JSON.stringify({ ...place, boot: bootId() })));
}

/** Returns where this resource has added its address, unless it has been stopped or the host has booted since. */
export function recordedPlace(context: AgentContext): Place | undefined {
  try {
    const text = unlessAbsent(() => readFileSync(placeFile(context), 'utf8'));
    const { boot, ...place } = JSON.parse(text ?? '{}') as Place & { readonly boot?: string };
    return boot === bootId() ? place : undefined;
  } catch (error) {
    // Without the record, the address is recovered by a restart.
    context.log('warn', `cannot read a marker: ${(error as Error).message}`);
    return undefined;
  }
}

export function forgetPlace(context: AgentContext): void {
  updateMarker(context, () => rmSync(placeFile(context), { force: true }));
}

function placeFile(context: AgentContext): string {
  return join(context.runFolder, `vip-${context.instance}.place`);
}
