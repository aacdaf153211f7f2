import { isIP, SocketAddress } from 'node:net';
import { parseAddressList } from '@holdfast/model';
import { attributeOf, ownIds, readScope } from '../../shared/database/cluster-xml.ts';
import type { Lack } from '../../shared/database/lacks.ts';
import type { ClusterView } from './cluster-view.ts';
import { listeningAddresses } from './listening-addresses.ts';
import type { Context } from './parameters.ts';
import { localEndpoint, type ServerStatus } from './server-status.ts';

/** Finds the virtual IPs of the primary on which this server would not answer. @throws AgentError */
export async function unansweredAddresses(
  context: Context,
  { primary }: ClusterView,
  { listen }: ServerStatus,
): Promise<Lack[]> {
  const { port } = localEndpoint(context);
  const wanted = primary?.address?.split(':').at(-1) ?? port;
  if (wanted === port && listen.split(',').some((each) => each.trim() === '*')) return [];
  const addresses = await addressesOfPrimary(context);
  if (addresses.length === 0) return [];
  if (wanted !== port)
    return [
      { key: 'port', reason: `it listens on port ${port}, and the clients use ${wanted}: set the same port` },
    ];
  const own = listeningAddresses(context);
  // Without the right to inspect the server, its sockets are unknown.
  if (own.length === 0 && listen !== '') return [];
  return addresses
    .filter((address) => !own.includes(address) && !own.includes(isIP(address) === 4 ? '0.0.0.0' : '::'))
    .map((address) => ({
      key: `address ${address}`,
      reason: `it does not listen on ${address}: set listen_addresses to *, and restart it`,
    }));
}

/** Returns the addresses of the resources and groups that must run with the primary. */
async function addressesOfPrimary(context: Context): Promise<string[]> {
  const colocations = (
    (await readScope(context, 'constraints')).match(/<rsc_colocation [^>]*>/g) ?? []
  ).filter(
    (tag) =>
      /^\+?inf/i.test(attributeOf(tag, 'score')) &&
      /^(promoted|master)$/i.test(attributeOf(tag, 'with-rsc-role')),
  );
  if (colocations.length === 0) return [];
  const resources = await readScope(context, 'resources');
  const own = ownIds(context, resources);
  const dependents = colocations.flatMap((tag) =>
    own.includes(attributeOf(tag, 'with-rsc')) ? attributeOf(tag, 'rsc') : [],
  );
  const elements = [/<group [^>]*>.*?<\/group>/gs, /<primitive [^>]*[^/]>.*?<\/primitive>/gs]
    .flatMap((pattern) => resources.match(pattern) ?? [])
    .filter((element) => dependents.includes(attributeOf(element, 'id')));
  const addresses = elements
    .flatMap((element) => element.match(/<nvpair [^>]*>/g) ?? [])
    .flatMap((tag) => addressesIn(attributeOf(tag, 'name'), attributeOf(tag, 'value')))
    .filter(isIP)
    .map((address) => new SocketAddress({ address, family: isIP(address) === 4 ? 'ipv4' : 'ipv6' }).address);
  return [...new Set(addresses)];
}

function addressesIn(parameter: string, value: string): string[] {
  if (!['ip', 'ipv6addr', 'addresses'].includes(parameter)) return [];
  const list = parseAddressList(value, undefined);
  return 'problem' in list ? [] : list.map(({ address }) => address);
}
