import { entityKey } from '../change/entity.ts';
import { ADDRESS_AGENTS, ADDRESS_SET_AGENT, virtualIpsOf } from '../configuration/address-agents.ts';
import type { AttributeBlock } from '../configuration/attributes.ts';
import type { Configuration } from '../configuration/configuration.ts';
import { primitivesOf } from '../configuration/primitives-of.ts';
import type { Resource } from '../configuration/resource.ts';
import { resourceBlocks, unconditionalBlocks } from '../configuration/unconditional-blocks.ts';
import { shortestIpv6 } from '../values/ip-address.ts';
import { exclusions, type Owner } from './exclusions.ts';
import type { Finding } from './finding.ts';

const POOL = 'holdfast:pool';
/** Configurations are immutable, so the findings are cached instead of recomputed for every status request. */
const CACHE = new WeakMap<Configuration, readonly Finding[]>();

/** A virtual IP, or one of its ports, and the resource that uses it. */
interface Claim {
  readonly what: string;
  readonly by: Owner;
}

/**
 * Finds resources that use the same IP address without being mutually exclusive. On different nodes, both would respond
 * to the address; on the same node, the first to stop would remove it for the other. Ignores parameters that depend on
 * rules, and addresses on `lo`, which backend servers use for direct routing.
 */
export function findSharedAddresses(configuration: Configuration): readonly Finding[] {
  const found = CACHE.get(configuration) ?? scanConfiguration(configuration);
  CACHE.set(configuration, found);
  return found;
}

function scanConfiguration(configuration: Configuration): readonly Finding[] {
  const owners = new Map<string, Owner[]>();
  for (const { what, by } of claimsOf(configuration)) owners.set(what, [...(owners.get(what) ?? []), by]);
  const findings = new Map<string, Finding>();
  for (const [what, all] of owners) {
    if (all.length < 2) continue;
    const exclude = exclusions(configuration);
    all.forEach((later, at) => {
      const earlier = all.slice(0, at).find((each) => !exclude(each, later));
      if (earlier === undefined) return;
      const [first, { id }] = [earlier.primitive.id, later.primitive];
      const problem = `${first} and ${id} have the same IP address (${what}); only one of them can use it`;
      const entity = entityKey({ kind: 'resource', value: later.resource });
      // Report each pair only once, because two pools may share several ports.
      const pair = `${first} ${id}`;
      if (!findings.has(pair)) findings.set(pair, { level: 'warning', entity, id, problem });
    });
  }
  return [...findings.values()];
}

function claimsOf(configuration: Configuration): Claim[] {
  const templates = new Map(configuration.templates.map((each) => [each.id, each]));
  const blockById = resourceBlocks(configuration);
  const claims: Claim[] = [];
  for (const resource of configuration.resources)
    for (const primitive of primitivesOf(resource)) {
      const template = templates.get(primitive.template ?? '');
      const { class: agentClass, provider, type } = template ?? primitive;
      const agent = `${provider}:${type}`;
      const name = agent === POOL ? 'ip' : ADDRESS_AGENTS.get(agent);
      if (agentClass !== 'ocf' || (name === undefined && agent !== ADDRESS_SET_AGENT)) continue;
      const levels = [primitive.params, template?.params ?? [], ...outerParams(resource)];
      const parameter = (wanted: string): string | undefined =>
        levels
          .flatMap((blocks) => unconditionalBlocks(blocks, { blockById }))
          .flatMap(({ pairs }) => pairs)
          .find((pair) => pair.name === wanted)?.value;
      const by = { primitive, resource };
      if (name === undefined) {
        const set = virtualIpsOf(
          { provider, type: 'addresses' },
          { addresses: parameter('addresses'), nic: parameter('nic') },
        );
        const all = set.flatMap(({ address, nic }) =>
          nic === 'lo' ? [] : (canonicalAddress(address, nic) ?? []),
        );
        for (const what of new Set(all)) claims.push({ what, by });
        continue;
      }
      const address = canonicalAddress(parameter(name) ?? '', parameter('nic'));
      if (address === undefined || /^lo(:|$)/.test(parameter('nic') ?? '')) continue;
      if (agent !== POOL) claims.push({ what: address, by });
      else
        for (const port of new Set((parameter('port') ?? '').split(/[\s,]+/)))
          claims.push({ what: `${address} port ${port}/${parameter('protocol') ?? 'tcp'}`, by });
    }
  return claims;
}

function outerParams(resource: Resource): (readonly AttributeBlock[])[] {
  if (resource.kind === 'primitive') return [];
  return resource.kind === 'clone' ? [...outerParams(resource.child), resource.params] : [resource.params];
}

/** Returns the canonical form of an IP address, without its prefix length. Undefined if it is not an address. */
function canonicalAddress(text: string, nic = ''): string | undefined {
  const [address = '', zone = nic] = text.trim().replace(/\/.*$/, '').split('%');
  if (/^\d+(\.\d+){3}$/.test(address)) return address.split('.').map(Number).join('.');
  const shortest = shortestIpv6(address);
  if (shortest === undefined) return undefined;
  // Link-local addresses on different links are distinct, so the zone is part of the address.
  return /^fe[89ab]/.test(shortest) && zone !== '' ? `${shortest}%${zone}` : shortest;
}
