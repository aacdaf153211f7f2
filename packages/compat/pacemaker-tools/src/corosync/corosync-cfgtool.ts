import { hostOfAddress } from '@holdfast/model';
import type { MemberReach } from '@holdfast/protocol';
import { type Cluster, nodeNumber } from '../cluster.ts';
import { type CommandCall, CommandFailure, EXIT, succeed, type ToolResult } from '../command-call.ts';
import { lastOf, type OptionRule, readOptions } from '../read-options.ts';
import { readCorosyncOptions } from './corosync-options.ts';

const RULES: readonly OptionRule[] = [
  { names: ['status', 's'], value: 'none' },
  { names: ['nodes', 'n'], value: 'none' },
  { names: ['brief', 'b'], value: 'none' },
  { names: ['address', 'a'], value: 'text' },
];

const ALTERNATIVES = {
  'if i': 'omit it to show all links',
  'reload R': 'restart holdfastd, which reads its settings file only at startup',
  'reopen L': 'no action is needed, because the daemon logs to the journal',
  'kill k': 'holdfast node fence NODE',
  'shutdown H force': 'systemctl stop holdfastd',
};

const TRANSPORT = 'tcp';

interface Member extends MemberReach {
  readonly id: number;
  readonly isSelf: boolean;
}

/** Implements `corosync-cfgtool`, which shows the state of this node's links. */
export async function corosyncCfgtool(call: CommandCall, cluster: Cluster): Promise<ToolResult> {
  const given = readCorosyncOptions(call, RULES, ALTERNATIVES);
  const command = lastOf(given, ['status', 'nodes', 'address']);
  // Without a command, this throws to print the usage.
  if (command === undefined) readOptions(['--help'], RULES);
  const members = ((await cluster.reach?.()) ?? [])
    .map((each): Member => {
      return { ...each, id: Number(nodeNumber(cluster, each.name)), isSelf: each.name === cluster.self };
    })
    .sort((a, b) => a.id - b.id);
  if (command === 'address') {
    const member = members.find(({ id }) => id === Number(given.get('address')));
    if (member) return succeed(`${member.addresses.map(hostOfAddress).join(' ')}\n`);
    const message = `Could not get node address for nodeid ${given.get('address')}`;
    throw new CommandFailure(EXIT.error, message);
  }
  const self = members.find(({ isSelf }) => isSelf);
  if (!self)
    throw new CommandFailure(EXIT.error, 'Could not get the local node id: the daemon reports no links');
  const head = `Local node ID ${self.id}, transport ${TRANSPORT}\n`;
  // Two non-voters keep no links, which must not look like a fault.
  const linked = members.filter(({ indirect }) => !indirect);
  const text = command === 'nodes' ? nodesText(self, linked) : linksText(self, linked, given.has('brief'));
  return succeed(`${head}${text}`);
}

/** Formats each link with its state towards every node (`-s`). */
function linksText({ addresses }: Member, members: readonly Member[], isBrief: boolean): string {
  const links = addresses.map((address, link) => {
    const states = members.map(({ id, isSelf, connected }) => {
      const isUp = connected[link] === true;
      if (isBrief) return isSelf ? 'n' : isUp ? '3' : '1';
      const state = isSelf ? 'localhost' : isUp ? 'connected' : 'disconnected';
      return `\t\tnodeid: ${String(id).padStart(10)}:\t${state}\n`;
    });
    const status = isBrief ? `\tstatus\t= ${states.join('')}\n` : `\tstatus:\n${states.join('')}`;
    return `LINK ID ${link} ${TRANSPORT}\n\taddr\t= ${hostOfAddress(address)}\n${status}`;
  });
  return links.join('');
}

/** Formats each reachable node with its links (`-n`). */
function nodesText(self: Member, members: readonly Member[]): string {
  const reached = members.filter(({ isSelf, connected }) => !isSelf && connected.includes(true));
  const texts = reached.map(({ id, addresses, connected }) => {
    const links = addresses.map((address, link) => {
      const ends = `${hostOfAddress(self.addresses[link] ?? '')}->${hostOfAddress(address)}`;
      return `   LINK: ${link} ${TRANSPORT} (${ends}) enabled${connected[link] ? ' connected' : ''}\n`;
    });
    return `nodeid: ${id} reachable\n${links.join('')}\n`;
  });
  return texts.join('');
}
