import { isNodeName } from '@holdfast/model';
import type { Outcome } from '../import-result.ts';
import { type CorosyncEntry, type CorosyncSection, entryOf } from './parse-corosync.ts';

const PROTOCOL: Outcome = [
  'dropped',
  'applies only to the totem protocol; Holdfast elects a leader and replicates a log',
];
const NETWORK: Outcome = ['dropped', 'not needed: links are TCP connections'];
const ENCRYPTED: Outcome = ['changed', 'links are always encrypted, and each node has its own key'];
const LOGGING: Outcome = [
  'dropped',
  'Holdfast logs JSON to standard output; configure it with logLevel and logFile in holdfast.json',
];
const PROCESS: Outcome = ['dropped', 'applies only to the Corosync process'];
const CONTACT: Outcome = [
  'dropped',
  'heartbeats use all links at once, and other traffic uses the first link that works',
];
const OLD_SERVICE: Outcome = ['dropped', 'applies only to an OpenAIS or Corosync 1 service'];
const QNETD: Outcome = ['dropped', 'applies only to the connection to qnetd, which a witness replaces'];

/** Import outcomes by option path. `SECTION.*` covers all other options of a section. */
const OUTCOMES: Readonly<Record<string, Outcome>> = {
  'totem.version': ['kept', 'only identifies the file format'],
  'totem.cluster_name': ['changed', 'set it on the first node: holdfast cluster init --name'],
  'totem.config_version': ['dropped', 'membership changes are recorded in the replicated log'],
  'totem.transport': ['changed', 'nodes communicate over TCP port 7420: open it in your firewalls'],
  'totem.secauth': ENCRYPTED,
  'totem.crypto_model': ENCRYPTED,
  'totem.crypto_hash': ENCRYPTED,
  'totem.crypto_cipher': ENCRYPTED,
  'totem.key': ENCRYPTED,
  'totem.keyfile': ENCRYPTED,
  'totem.rrp_mode': CONTACT,
  'totem.link_mode': CONTACT,
  'totem.interface.knet_link_priority': CONTACT,
  'totem.interface.knet_ping_interval': CONTACT,
  'totem.interface.knet_ping_timeout': CONTACT,
  'totem.interface.knet_ping_precision': CONTACT,
  'totem.interface.knet_pong_count': CONTACT,
  'totem.interface.member.memberaddr': ['dropped', 'not matched to a node: add it to "links" of its node'],
  'totem.interface.*': NETWORK,
  'totem.netmtu': NETWORK,
  'totem.ip_version': ['dropped', 'the import resolves host names regardless of it: check "links"'],
  'totem.nodeid': ['dropped', 'nodes are identified by name'],
  'totem.clear_node_high_bit': ['dropped', 'nodes are identified by name'],
  'totem.*': PROTOCOL,
  'nodelist.node.nodeid': ['dropped', 'nodes are identified by name'],
  'quorum.last_man_standing_window': ['dropped', 'a lost node loses its vote once it has been fenced'],
  'quorum.auto_tie_breaker_node': ['dropped', 'applies only to auto_tie_breaker'],
  'quorum.device.votes': ['changed', 'a witness has one vote, like every other voter'],
  'quorum.device.*': QNETD,
  'logging.*': LOGGING,
  'system.*': PROCESS,
  'uidgid.*': [
    'changed',
    'the group haclient may use the control socket; grant further access with ACLs (docs/security.md)',
  ],
  'nozzle.*': ['dropped', 'a tunnel device over the links is not supported; use the network directly'],
  'service.*': OLD_SERVICE,
  'aisexec.*': OLD_SERVICE,
  'amf.*': OLD_SERVICE,
};

const SAME: Outcome = ['kept', 'Holdfast behaves the same way'];

/** The switches of votequorum, which are off by default, with the outcome of each for a number of nodes. */
const SWITCHES: Readonly<Record<string, (isSet: boolean, members: number) => Outcome>> = {
  'quorum.two_node': (isSet, members) =>
    isSet || members === 2
      ? [
          'changed',
          'one of two nodes continues alone after a fencing confirmation for the other, and only then ' +
            '(docs/two-machines.md)',
        ]
      : SAME,
  'quorum.wait_for_all': (isSet, members) =>
    isSet && members > 2
      ? ['changed', 'a majority is enough at startup; it waits 20 s for the other nodes before fencing them']
      : ['kept', 'a node that boots alone starts no resources until it has quorum'],
  'quorum.last_man_standing': (isSet, members) =>
    isSet || members > 3
      ? ['changed', 'with more than three voters, a fenced node loses its vote regardless of this setting']
      : SAME,
  'quorum.auto_tie_breaker': (isSet) =>
    isSet
      ? ['dropped', 'node IDs do not break a tie after an even split: add a witness (docs/two-machines.md)']
      : SAME,
  'quorum.allow_downscale': () => [
    'changed',
    'a node that is stopped cleanly gives up its vote until it rejoins, down to a single voter',
  ],
  'quorum.expected_votes_tracking': (isSet) =>
    isSet
      ? ['changed', 'every node stores the current list of voters, which can also shrink']
      : ['kept', 'every node stores the list of voters on disk'],
};

const BY_VALUE: Readonly<Record<string, (value: string, members: number) => Outcome>> = {
  'nodelist.node.name': (value) =>
    isNodeName(value) ? ['kept', 'used as the node name'] : ['dropped', 'not a valid node name'],
  'quorum.provider': (value) => [
    value === 'corosync_votequorum' ? 'kept' : 'changed',
    'quorum requires a majority of the voters',
  ],
  'quorum.expected_votes': (value, members) =>
    Number(value) === members
      ? ['kept', 'derived from the number of nodes']
      : ['changed', `derived from the number of nodes, which is ${members}`],
  'quorum.votes': oneVote,
  'nodelist.node.quorum_votes': oneVote,
  'quorum.device.model': (value) => [
    'changed',
    `a witness replaces the quorum device (${value}): join a host with a token from holdfast cluster token --witness`,
  ],
};

/** Returns the import outcome of an entry that the importer does not translate itself. */
export function outcomeOf(entry: CorosyncEntry & { readonly path: string }, members: number): Outcome {
  const { path, value } = entry;
  const bySwitch = Object.hasOwn(SWITCHES, path) ? SWITCHES[path] : undefined;
  if (bySwitch && !isOn(value) && !/^(0|no|off|false)$/i.test(value))
    return ['dropped', 'the value is neither 0 nor 1: correct it and repeat the import'];
  // With two_node, turning wait_for_all off lets a node that boots alone fence the other and take over.
  if (path === 'quorum.wait_for_all' && !isOn(value) && members === 2)
    return ['changed', 'one of two nodes that boots alone may wait for the other (docs/two-machines.md)'];
  if (bySwitch) return bySwitch(isOn(value), members);
  const byValue = Object.hasOwn(BY_VALUE, path) ? BY_VALUE[path] : undefined;
  if (byValue) return byValue(value, members);
  const parts = path.split('.');
  const candidates = [path, ...parts.map((_, at) => `${parts.slice(0, parts.length - 1 - at).join('.')}.*`)];
  for (const each of candidates) if (Object.hasOwn(OUTCOMES, each)) return OUTCOMES[each] as Outcome;
  return ['dropped', 'unknown option: invalid in Corosync, or not known to the importer'];
}

/** Returns the switches of votequorum that are not set and whose default behaves differently, with the reasons. */
export function differingQuorumDefaults(root: CorosyncSection, members: number): [string, string][] {
  return Object.entries(SWITCHES).flatMap(([path, bySwitch]): [string, string][] => {
    const [outcome, reason] = bySwitch(false, members);
    return outcome === 'kept' || entryOf(root, path) ? [] : [[path, `was not set; ${reason}`]];
  });
}

/** Parses a Corosync boolean: `1`, `yes`, `on` or `true`. */
export function isOn(value: string | undefined): boolean {
  return /^(1|yes|on|true)$/i.test(value ?? '');
}

function oneVote(value: string): Outcome {
  if (Number(value) === 1) return ['kept', 'each voter has one vote'];
  if (Number(value) === 0)
    return ['changed', 'join it as a non-voting node: holdfast cluster token --no-vote'];
  return [
    'dropped',
    'each voter has one vote; to give one side more votes, add a witness (docs/two-machines.md)',
  ];
}

/** Returns the numbers of the lines that Corosync itself ignores. */
export function ignoredLines(section: CorosyncSection): number[] {
  return [...section.unread, ...section.sections.flatMap(ignoredLines)];
}
