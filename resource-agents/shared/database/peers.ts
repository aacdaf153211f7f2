import { readFileSync, statSync } from 'node:fs';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { type AgentContext, AgentError, type Identity, unlessAbsent } from '@holdfast/agent-sdk';
import { resourceIdOf } from '@holdfast/model';
import { decodeKeyValues, encodeKeyValues } from '@holdfast/replication';
import { replaceFileSync } from '@holdfast/store/files';

/*
 * The instances of a database learn how to admit and verify each other from a private node attribute. It travels over
 * the cluster's own authenticated links, so the servers need no CA.
 */

/** The file in the data directory that keeps the attributes of the nodes that are down. */
const MEMORY = 'holdfast-peers';
/** Exit codes of `attrd_updater` for an attribute that no node has. */
const NOT_FOUND_CODES = [78, 105];
const LINK_LOCAL = /^(fe80:|169\.254\.)/i;

/** What an instance publishes for its peers about its connections. */
export interface Peer {
  /** The addresses from which it connects. Without any, they are unknown. */
  readonly sources: readonly string[];
  /** `encrypted`: its server accepts TLS. `verified`: a client can also tell that it has reached this server. */
  readonly tls?: 'encrypted' | 'verified' | undefined;
  /** The self-signed certificate of its server, as base64. */
  readonly certificate?: string | undefined;
}

/** The instances of a database, by node. */
export type Peers = ReadonlyMap<string, Peer>;

/** Returns the values of a node attribute, by node. @throws AgentError if the cluster is unavailable */
export async function attributeOfNodes(context: AgentContext, name: string): Promise<Map<string, string>> {
  // Unset this variable, or `attrd_updater` returns only the local node's value, even with `--all`.
  const env = { OCF_RESKEY_CRM_meta_on_node: undefined };
  const { code, stdout } = await context.run('attrd_updater', ['--name', name, '--query', '--all'], { env });
  if (code !== 0 && !NOT_FOUND_CODES.includes(code))
    throw new AgentError(`cannot query the attribute ${name}: attrd_updater exited with code ${code}`);
  const matches = [...stdout.matchAll(/host="([^"]*)" value="([^"]+)"/g)];
  return new Map(matches.map(([, node = '', value = '']) => [node, value]));
}

/** Returns what the nodes that are online have published. @throws AgentError */
export async function readPeers(context: AgentContext): Promise<Peers> {
  return peersFromTexts(await attributeOfNodes(context, attributeName(context)));
}

/** Publishes this node's entry if `peers` has another one, and returns the peers with it. @throws AgentError */
export async function publishPeer(context: AgentContext, peers: Peers, own: Peer): Promise<Peers> {
  const node = context.nodeName ?? '';
  const [present, text] = [peers.get(node), peerToText(own)];
  if (!present || peerToText(present) !== text)
    await context.runChecked('attrd_updater', [
      '--name',
      attributeName(context),
      '--update',
      text,
      '--private',
    ]);
  return new Map([...peers, [node, own]]);
}

/**
 * Returns the peers together with the nodes that are down, and keeps that list in the data directory. A node that
 * returns thus need not wait to be admitted. @param reporting the nodes that run an instance @throws AgentError
 */
export async function rememberPeers(
  context: AgentContext,
  directory: string,
  peers: Peers,
  reporting: readonly string[],
): Promise<Peers> {
  const before = rememberedPeers(directory);
  const absent = [...before].filter(([node]) => !peers.has(node));
  const listed = absent.length > 0 ? await context.runChecked('crm_node', ['--list']) : '';
  const members = [...listed.matchAll(/^\S+ (\S+)/gm)].map(([, node]) => node);
  const all = new Map([
    ...reporting.map((node): [string, Peer] => [node, { sources: [] }]),
    ...absent.filter(([node, { sources }]) => members.includes(node) && sources.length > 0),
    ...peers,
  ]);
  if (memoryText(all) !== memoryText(before)) writeServerFile(directory, MEMORY, memoryText(all));
  return all;
}

export function rememberedPeers(directory: string): Peers {
  const text = unlessAbsent(() => readFileSync(join(directory, MEMORY), 'utf8')) ?? '';
  return peersFromTexts([...text.matchAll(/^(\S+) (.*)$/gm)].map(([, node = '', rest = '']) => [node, rest]));
}

/** Returns the addresses from which the instances connect, or undefined if those of one are unknown. */
export function admittedAddresses(peers: Peers): string[] | undefined {
  const lists = [...peers.values()].map(({ sources }) => sources);
  const isKnown = lists.length > 0 && lists.every((each) => each.length > 0);
  return isKnown ? [...new Set(lists.flat())].sort() : undefined;
}

/**
 * Returns the addresses that the kernel chooses for this host's connections. Further IPv4 addresses of a network, such
 * as virtual ones, are left out, so that their moves change no access rule.
 */
export function sourceAddresses(): string[] {
  const addresses = Object.values(networkInterfaces()).flatMap((all = []) => {
    const usable = all.filter(({ address }) => !LINK_LOCAL.test(address));
    const networks = usable.map(({ address, netmask, family }) =>
      family === 'IPv4' ? networkOf(address, netmask) : address,
    );
    const isAdded = (netmask: string, at: number) => at > 0 && netmask === '255.255.255.255';
    return usable.filter(
      ({ netmask }, at) => networks.indexOf(networks[at] ?? '') === at && !isAdded(netmask, at),
    );
  });
  return addresses.map(({ address }) => address);
}

/** Replaces a file that only its owner can read. @param owner by default, that of the data directory */
export function writeServerFile(directory: string, name: string, text: string, owner: Identity = {}): void {
  // PostgreSQL's backups skip this prefix. The pid keeps concurrent actions apart.
  const temporary = join(directory, `pgsql_tmp.${name}-${process.pid}`);
  const { uid, gid } = { ...statSync(directory), ...owner };
  replaceFileSync(join(directory, name), text, { mode: 0o600, owner: { uid, gid }, temporary });
}

function networkOf(address: string, netmask: string): string {
  const masks = netmask.split('.').map(Number);
  return address.replace(/\d+/g, (part) => String(Number(part) & (masks.shift() ?? 0)));
}

function attributeName({ instance }: AgentContext): string {
  return `peer-of-${resourceIdOf(instance)}`;
}

function peerToText({ sources, tls, certificate }: Peer): string {
  return encodeKeyValues({ sources: [...new Set(sources)].sort().join(), tls, certificate });
}

function peersFromTexts(texts: Iterable<readonly [node: string, text: string]>): Peers {
  const peerOf = (text: string): Peer => {
    const { sources = '', tls, certificate } = decodeKeyValues(text);
    return {
      sources: sources.split(',').filter((each) => isIP(each) !== 0),
      tls: tls === 'encrypted' || tls === 'verified' ? tls : undefined,
      certificate,
    };
  };
  return new Map([...texts].map(([node, text]) => [node, peerOf(text)]));
}

function memoryText(peers: Peers): string {
  const lines = [...peers].map(([node, peer]) => `${node} ${peerToText(peer)}\n`);
  return lines.sort().join('');
}
