import type { Outcome } from '../import-result.ts';
import type { CorosyncEntry, CorosyncSection } from './parse-corosync.ts';

const PROTOCOL: Outcome = [
  'dropped',
  'belongs to the totem protocol; here a leader is elected and replicates a log',
];
const NETWORK: Outcome = ['dropped', 'links are TCP connections, which need no such setting'];
const ENCRYPTED: Outcome = ['changed', 'links are always encrypted, and each member has a key of its own'];
const LOGGING: Outcome = [
  'dropped',
  'the log is JSON on standard output; logLevel and logFile in holdfast.json change that',
];
const PROCESS: Outcome = ['dropped', 'is about the process of corosync'];
const CONTACT: Outcome = ['dropped', 'every link is used at once, and is watched by its own heartbeats'];
const OLD_SERVICE: Outcome = ['dropped', 'is about a service of openais or corosync 1'];
const QNETD: Outcome = ['dropped', 'is about the connection to qnetd, which a witness replaces'];

/** Import outcomes by option path. `SECTION.*` covers all other options of a section. */
const OUTCOMES: Readonly<Record<string, Outcome>> = {
  'totem.version': ['kept', 'no meaning but that of the file'],
  'totem.cluster_name': ['kept', 'say it to the first machine: holdfast cluster init --name'],
  'totem.config_version': ['dropped', 'every change of the members is in the replicated log'],
  'totem.transport': ['changed', 'members speak over TCP, port 7420: open it in firewalls'],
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
  'totem.interface.linknumber': ['kept', 'the place of the link in "links"'],
  'totem.interface.ringnumber': ['kept', 'the place of the link in "links"'],
  'totem.interface.member.memberaddr': ['kept', 'an address in "links" of its machine'],
  'totem.interface.*': NETWORK,
  'totem.netmtu': NETWORK,
  'totem.ip_version': ['kept', 'names were resolved now; "links" has addresses'],
  'totem.nodeid': ['dropped', 'members are known by their names'],
  'totem.clear_node_high_bit': ['dropped', 'members are known by their names'],
  'totem.*': PROTOCOL,
  'nodelist.node.name': ['kept', 'name of the member'],
  'nodelist.node.nodeid': ['dropped', 'members are known by their names'],
  'quorum.provider': ['kept', 'a majority of the members decides'],
  'quorum.last_man_standing_window': ['dropped', 'a lost member leaves the list once it is proven off'],
  'quorum.auto_tie_breaker_node': ['dropped', 'goes with auto_tie_breaker'],
  'quorum.device.votes': ['changed', 'a witness has one vote, like every member'],
  'quorum.device.*': QNETD,
  'logging.*': LOGGING,
  'system.*': PROCESS,
  'uidgid.*': [
    'changed',
    'the group haclient may use the control socket; more by acl statements (docs/security.md)',
  ],
  'nozzle.*': ['dropped', 'there is no tunnel device over the links; use the network itself'],
  'service.*': OLD_SERVICE,
  'aisexec.*': OLD_SERVICE,
  'amf.*': OLD_SERVICE,
};

const BY_VALUE: Readonly<Record<string, (value: string, members: number) => Outcome>> = {
  'quorum.two_node': (value) =>
    isOn(value)
      ? [
          'changed',
          'of two members the one goes on that has proof that the other is off (docs/two-machines.md)',
        ]
      : ['kept', 'this is so'],
  'quorum.wait_for_all': (value, members) =>
    isOn(value) && members > 2
      ? ['changed', 'a majority is enough after a start; it gives the others 20 s before it fences them']
      : ['kept', 'a member that boots alone starts nothing before it has a majority'],
  'quorum.expected_votes': (value, members) =>
    Number(value) === members || members === 0
      ? ['kept', 'follows from the members']
      : ['changed', `follows from the members, of which there are ${members}`],
  'quorum.votes': oneVote,
  'nodelist.node.quorum_votes': oneVote,
  'quorum.last_man_standing': (value) =>
    isOn(value)
      ? ['changed', 'of more than three members those that are proven off leave the list by themselves']
      : ['changed', 'of more than three members those that are proven off leave the list all the same'],
  'quorum.auto_tie_breaker': (value) =>
    isOn(value)
      ? [
          'dropped',
          'an even split leaves no half going on by its number: add a witness (docs/two-machines.md)',
        ]
      : ['kept', 'this is so'],
  'quorum.allow_downscale': (value) =>
    isOn(value)
      ? ['kept', 'a member that is stopped cleanly leaves the list until it is back']
      : ['changed', 'a member that is stopped cleanly leaves the list until it is back'],
  'quorum.expected_votes_tracking': () => ['kept', 'the list of members is on the disk of each'],
  'quorum.device.model': (value) => [
    'changed',
    `a witness takes the place of the quorum device (${value}): a machine that joins by holdfast cluster token --witness`,
  ],
};

/** Returns the import outcome of an entry that the importer does not translate itself. */
export function outcomeOf(entry: CorosyncEntry & { readonly path: string }, members: number): Outcome {
  const { path, value } = entry;
  const byValue = Object.hasOwn(BY_VALUE, path) ? BY_VALUE[path] : undefined;
  if (byValue) return byValue(value, members);
  const parts = path.split('.');
  const candidates = [path, ...parts.map((_, at) => `${parts.slice(0, parts.length - 1 - at).join('.')}.*`)];
  for (const each of candidates) if (Object.hasOwn(OUTCOMES, each)) return OUTCOMES[each] as Outcome;
  return ['dropped', 'corosync has no such option, or one that is unknown here'];
}

/** Parses a Corosync boolean: `1`, `yes`, `on` or `true`. */
export function isOn(value: string | undefined): boolean {
  return /^(1|yes|on|true)$/i.test(value ?? '');
}

function oneVote(value: string): Outcome {
  if (Number(value) === 1) return ['kept', 'each member has one vote'];
  if (Number(value) === 0)
    return ['changed', 'have it join without a vote: holdfast cluster token --no-vote'];
  return ['dropped', 'each member has one vote; to give one side more, add a witness (docs/two-machines.md)'];
}

/** Returns the numbers of the lines that Corosync itself ignores. */
export function ignoredLines(section: CorosyncSection): number[] {
  return [...section.unread, ...section.sections.flatMap(ignoredLines)];
}
