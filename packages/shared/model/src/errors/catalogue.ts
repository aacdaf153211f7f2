import { type CatalogueEntry, EXIT } from './catalogue-entry.ts';

/** All errors that can be returned to a user or peer. Codes are stable, and listed in docs/reference/errors.md. */
export const CATALOGUE = {
  EDITOR_FAILED: {
    what: 'editor {editor} failed: {problem}',
    why: 'nothing was changed',
    action: 'set EDITOR to the editor that you want to use',
    exitCode: EXIT.error,
  },
  USAGE: {
    what: '{problem}',
    why: '',
    action: '',
    exitCode: EXIT.usage,
  },
  CONFIG_SYNTAX: {
    what: 'syntax error: {problem}',
    why: '',
    action: '',
    exitCode: EXIT.data,
  },
  CONFIG_INVALID: {
    what: 'invalid configuration: {problem}',
    why: 'nothing was applied',
    action: '',
    exitCode: EXIT.configuration,
  },
  CONFIG_UNSUPPORTED: {
    what: '{problem}',
    why: 'nothing was applied',
    action: '',
    exitCode: EXIT.configuration,
  },
  SECRET_REPLACED: {
    what: 'the file has a secret that has been replaced since: {names}',
    why: 'loading it would undo a rotation, so nothing was changed',
    action:
      'put the present secrets in the file, or add --old-secrets; "configure load --exact" keeps the present ones',
    exitCode: EXIT.unsafe,
  },
  SECRET_MASKED: {
    what: '{id}: {name} contains the placeholder of a hidden secret',
    why: 'it would replace the real value, so nothing was applied',
    action: 'enter the real value, which "holdfast configure show --secrets" prints',
    exitCode: EXIT.configuration,
  },
  JSON_INVALID: {
    what: 'invalid {what}: {problem}',
    why: 'the JSON does not have the structure that this version expects',
    action: 'use a client of the same version as the daemon',
    exitCode: EXIT.data,
  },
  CONFIG_CONFLICT: {
    what: 'object {id} was modified concurrently',
    why: 'expected revision {expected}, but the current revision is {actual}',
    action: 'read the configuration again and retry the change',
    exitCode: EXIT.exists,
  },
  CONFIG_EXISTS: {
    what: 'object {id} already exists',
    why: '',
    action: 'choose a different id, or modify the object with holdfast configure edit or load',
    exitCode: EXIT.exists,
  },
  RENAME_RUNNING: {
    what: 'cannot rename {id} while it is running on {nodes}',
    why: 'its agent tracks the running resource by name, so renaming it requires a restart',
    action:
      'run holdfast resource stop {id}, configure rename {id} {to} and resource start {to}; or use --force, ' +
      'which restarts it unless stop-removed-resources is false',
    exitCode: EXIT.exists,
  },
  AGENT_RUNS: {
    what: 'a resource with agent {agent} and these parameters is already running on this host',
    why: 'the test would stop it',
    action: 'stop the resource first, or test with the parameters of an unused resource',
    exitCode: EXIT.exists,
  },
  AGENT_REFUSES: {
    what: '{problem}',
    why: 'an agent cannot run the resource as configured; nothing was applied',
    action: 'correct the configuration, or use --force to apply it anyway',
    exitCode: EXIT.configuration,
  },
  AGENT_UNREADABLE: {
    what: 'cannot read the metadata of {agent} on {node}',
    why: '{problem}',
    action: 'repair the agent, and check it with holdfast agent test',
    exitCode: EXIT.noSuchObject,
  },
  DATABASE_MODE_REQUIRED: {
    what: '{id} has no replica to spare, so you must choose what its commits do while a replica is away',
    why: 'with synchronous=strict they wait; with synchronous=on they continue, and are lost if the primary is then destroyed',
    action: 'set the parameter synchronous of {id} (db create --synchronous MODE), or add a data node',
    exitCode: EXIT.configuration,
  },
  DATABASE_NOT_READY: {
    what: '{operation} of {id} refused: {problem}',
    why: 'nothing was changed',
    action: 'holdfast db status shows the state of a running database',
    exitCode: EXIT.error,
  },
  DATABASE_NOT_CREATED: {
    what: 'the nodes could not be prepared for {id}: {problem}',
    why: 'nothing was configured and no data was deleted, but servers may have been stopped',
    action: 'fix the cause, and run the same command again',
    exitCode: EXIT.error,
  },
  DATABASE_STEP_FAILED: {
    what: '{operation} failed: {problem}',
    why: 'the remaining steps were skipped, and the cluster manages {id} as before',
    action: 'check holdfast db status and holdfast status',
    exitCode: EXIT.error,
  },
  DATABASE_UNFINISHED: {
    what: '{operation} failed: {problem}',
    why: 'the earlier steps have taken effect, and no data of {id} was deleted',
    action: 'remove the cause, and run the same command again',
    exitCode: EXIT.error,
  },
  MIGRATION_FAILED: {
    what: 'live migration of {id} failed: {problem}',
    why: '{state}',
    action: 'fix the cause, then run: holdfast resource cleanup {id}',
    exitCode: EXIT.error,
  },
  MOVE_REFUSED: {
    what: '{id} cannot run {where}: {problem}',
    why: 'nothing was applied',
    action: 'fix the cause (see holdfast resource why {id}), or use --force to create the constraint anyway',
    exitCode: EXIT.configuration,
  },
  CONSENT_REQUIRED: {
    what: '{problem}',
    why: 'planned work needs consent for that, so it was not carried out',
    action:
      'consent with holdfast\'s --accept {kinds} (crm shell: commit force; API: "accept"), or {alternative}',
    exitCode: EXIT.unsafe,
  },
  DRAIN_FAILED: {
    what: 'the drain of {node} failed: {problem}',
    why: 'no node is drained until the failure is cleared',
    action: 'check holdfast status and repair the node, then run: holdfast node drain --clear',
    exitCode: EXIT.error,
  },
  DRAIN_REFUSED: {
    what: 'cannot drain {node}: {problem}',
    why: 'the command was not run',
    action: '',
    exitCode: EXIT.unavailable,
  },
  DRAIN_ACTIVE: {
    what: '{node} is in a drain: {problem}',
    why: '',
    action: '',
    exitCode: EXIT.unavailable,
  },
  CONFIG_PROTECTED: {
    what: 'deletion-protection is on, and the change would delete {problem}',
    why: 'nothing was applied',
    action: 'if that is intended, confirm it with --yes (crm and pcs: --force; API: "allowDeletion")',
    exitCode: EXIT.unsafe,
  },
  CONFIG_NEEDS_NODE: {
    what: 'cannot enable {id} while {node} is absent and may still run the deleted resource {deleted}',
    why: 'the two may be one service, which would then run twice, so nothing was applied',
    action:
      'start the daemon on {node}, fence it (holdfast node fence {node}), or keep {deleted} in the configuration until then',
    exitCode: EXIT.unsafe,
  },
  CONFIG_UNGUARDED: {
    what: 'cannot take control of {unit} for {id} while {node} is offline',
    why: '{node} has no guard for the unit, so its next boot could start a second instance; nothing was applied',
    action:
      'start the daemon on {node}, or remove it (holdfast cluster remove {node}) and disable the unit there before it ' +
      'boots; if the unit cannot start there, add ' +
      '"location {id}-not-on-{node} {id} resource-discovery=never -inf: {node}" to the same change',
    exitCode: EXIT.unsafe,
  },
  TICKET_FAILED: {
    what: '{problem}',
    why: 'the ticket command failed, or left a ticket that constraints use unreleased',
    action: '',
    exitCode: EXIT.error,
  },
  WAIT_FAILED: {
    what: '{operation} failed: {problem}',
    why: 'the cluster cannot carry out the request',
    action: '',
    exitCode: EXIT.error,
  },
  DRILL_REFUSED: {
    what: 'drill refused: {problem}',
    why: 'a drill starts only if everything it disrupts is predicted to recover; nothing was changed',
    action: 'fix the cause (see holdfast status), or choose a different drill',
    exitCode: EXIT.configuration,
  },
  NOT_CONFIRMED: {
    what: 'the change was not confirmed: {problem}',
    why: 'it would stop a running resource for longer than a restart takes, or fence a node; nothing was applied',
    action: 'preview the change with --dry-run, or confirm it with --yes',
    exitCode: EXIT.unsafe,
  },
  CONFIG_TOO_LARGE: {
    what: 'the configuration is too large ({size} bytes)',
    why: 'the limit is {limit} bytes; nothing was applied',
    action: '',
    exitCode: EXIT.data,
  },
  STAGED_INCOMPLETE: {
    what: 'multipart change {id} has {present} parts, expected {wanted}',
    why: 'parts must arrive in order, and are discarded after a minute without a new part; nothing was applied',
    action: 'send the change again from its first part, with a new id',
    exitCode: EXIT.unavailable,
  },
  STAGE_FULL: {
    what: 'too many multipart changes in progress ({count} changes, {chars} characters)',
    why: 'the space for incomplete changes is limited; nothing was applied',
    action: 'try again in a minute',
    exitCode: EXIT.unavailable,
  },
  XML_SYNTAX: {
    what: 'invalid XML: {problem}',
    why: '',
    action: '',
    exitCode: EXIT.data,
  },
  XML_LIMIT: {
    what: 'the XML document exceeds the limit of {limit} {what}',
    why: '',
    action: '',
    exitCode: EXIT.data,
  },
  CONSTRAINTS_TOO_MANY: {
    what: 'with {constraint}, the constraints expand to more than {limit} resources or pairs of resources',
    why:
      'sets, tags and patterns are expanded into pairs; the cluster makes no placement decisions until all ' +
      'constraints fit within the limit',
    action: 'use smaller sets, or use groups or sequential sets, which pair only adjacent resources',
    exitCode: EXIT.configuration,
  },
  OUTPUT_TOO_LARGE: {
    what: 'the {what} is too large to print (more than {limit} characters)',
    why: '',
    action: 'reduce the number of dependencies between resources, or choose a different output',
    exitCode: EXIT.data,
  },
  CIB_INVALID: {
    what: 'invalid CIB: {problem}',
    why: '',
    action: '',
    exitCode: EXIT.configuration,
  },
  GRAPH_INVALID: {
    what: 'invalid transition graph: {problem}',
    why: '',
    action: '',
    exitCode: EXIT.data,
  },
  FILE_UNWRITABLE: {
    what: 'cannot write {path}',
    why: '{problem}',
    action: 'check the directory, its permissions and the free disk space',
    exitCode: EXIT.error,
  },
  FILE_UNREADABLE: {
    what: 'cannot read {path}',
    why: 'the file does not exist or is not readable',
    action: '',
    exitCode: EXIT.noInput,
  },
  NEEDS_CLUSTER: {
    what: '{problem} requires a running cluster',
    why: 'the command is operating on the file {path}',
    action: 'omit --file and unset CIB_file',
    exitCode: EXIT.usage,
  },
  NO_SUCH_OBJECT: {
    what: '{kind} {id} not found',
    why: '',
    action: 'list existing objects with holdfast status --all or holdfast configure show',
    exitCode: EXIT.noSuchObject,
  },
  NOT_KEPT: {
    what: '{kind} {id} not found on any node',
    why: 'it never existed, or it is too old and has been discarded',
    action: 'list the available entries with holdfast history or holdfast configure versions',
    exitCode: EXIT.noSuchObject,
  },
  NO_OPEN_INCIDENT: {
    what: 'incident {id} is not open on this node',
    why: '',
    action: 'list incidents with holdfast history incident',
    exitCode: EXIT.noSuchObject,
  },
  NOT_CONNECTED: {
    what: 'cannot connect to the daemon at {socket}',
    why: '{problem}',
    action:
      'start holdfastd, check why it exited (systemctl status holdfastd), or specify its socket with --socket; ' +
      'on a new host, run holdfast cluster init or holdfast cluster join',
    exitCode: EXIT.notConnected,
  },
  NO_QUORUM: {
    what: 'the cluster has no quorum',
    why: 'this node cannot reach a majority of the voters',
    action: 'restore network connectivity or start more nodes',
    exitCode: EXIT.noQuorum,
  },
  NO_LEADER: {
    what: 'no leader is known yet',
    why: 'an election is in progress, or the cluster has no quorum',
    action: 'try again in a few seconds; if the error persists, check holdfast status',
    exitCode: EXIT.unavailable,
  },
  STATE_INCOMPLETE: {
    what: 'the command needs a report from {nodes}',
    why: 'a leader has just been elected, or the node has just started; nothing was changed',
    action: 'try again in a few seconds',
    exitCode: EXIT.unavailable,
  },
  TEXT_ENCODING: {
    what: 'invalid text encoding: {problem}',
    why: 'input must be UTF-8, UTF-16 with a byte order mark, or in the encoding given in its XML declaration',
    action: 'save the file as UTF-8, or decompress it if it is compressed',
    exitCode: EXIT.data,
  },
  TIMEOUT: {
    what: '{operation} timed out after {timeoutMs} ms',
    why: '{problem}',
    action: 'check holdfast status, then try again',
    exitCode: EXIT.timeout,
  },
  FENCING_FAILED: {
    what: '{node} was not fenced: {problem}',
    why: 'a node counts as fenced only after a fencing confirmation',
    action:
      'configure or repair a fence device; or, only if the node is powered off, run: holdfast node confirm ' +
      '{node} --powered-off --reason TEXT',
    exitCode: EXIT.error,
  },
  FENCING_UNDECIDED: {
    what: '{problem}',
    why: 'a wrong guess would let resources run twice, so nothing was applied',
    action: '{remedy}',
    exitCode: EXIT.configuration,
  },
  FENCING_REFUSED: {
    what: 'cannot confirm that {node} is fenced: {problem}',
    why: 'a node that is in contact with the cluster is not powered off',
    action: 'power off the node first, or fence it with holdfast node fence',
    exitCode: EXIT.unsafe,
  },
  UNSAFE_RECOVERY_REFUSED: {
    what: 'cannot enable unsafe-recovery in a cluster with two voters',
    why: 'if only the link between them failed, both nodes would continue alone (split brain)',
    action: 'add a witness (holdfast cluster token --witness) or a power fence device',
    exitCode: EXIT.unsafe,
  },
  WATCHDOG_REFUSED: {
    what: 'cannot turn on watchdog fencing: {problem}',
    why: 'every node but a witness needs a suitable watchdog; watchdog fencing was left as it is',
    action: '{remedy}',
    exitCode: EXIT.unavailable,
  },
  WITNESS_REFUSED: {
    what: 'cannot use {store} as the S3 tiebreaker: {problem}',
    why:
      'both nodes must be able to create, read and delete objects, and the object store must refuse to ' +
      'create an object that already exists; nothing was changed',
    action: 'check the URL, the access key and its permissions',
    exitCode: EXIT.unavailable,
  },
  STOP_UNCONFIRMED: {
    what: 'resources may still be running on {nodes}',
    why: '{problem}',
    action: 'check those hosts, and stop the resources there or cut the power',
    exitCode: EXIT.error,
  },
  TICKET_EXPIRES: {
    what: '{resource} needs ticket {ticket}, which has an expiry time',
    why: 'an unmanaged resource is not stopped when its ticket expires, so two sites could run it',
    action: 'make sure that no other site can take the ticket meanwhile, and repeat with --force',
    exitCode: EXIT.unsafe,
  },
  PACEMAKER_MANAGES: {
    what: 'cannot turn off maintenance mode: Pacemaker is managing resources on this node',
    why: 'Pacemaker and Holdfast would both start and stop the same resources',
    action:
      'with its resources in maintenance mode, stop Pacemaker on every node (systemctl disable --now ' +
      'pacemaker corosync); see docs/moving-from-pacemaker.md',
    exitCode: EXIT.unsafe,
  },
  GO_ON_REFUSED: {
    what: '{self} may have stale data and cannot continue without {node}: {problem}',
    why:
      'with two voters, a node is known to be up to date only if it has been running since both last had ' +
      'quorum together; a manual confirmation is not enough',
    action:
      'start {node}; if it is permanently lost, run: holdfast cluster recover --survivor {self} --reason TEXT --yes',
    exitCode: EXIT.unsafe,
  },
  MEMBER_STAYS: {
    what: 'cannot remove {node} from the cluster: {problem}',
    why: 'a node cannot be removed while it may still be running resources',
    action:
      'fence the node (holdfast node fence), or verify that it is powered off and confirm it (holdfast node ' +
      'confirm NODE --powered-off --reason TEXT)',
    exitCode: EXIT.unsafe,
  },
  FRAME_TOO_LARGE: {
    what: 'message too large ({size} bytes)',
    why: 'the limit is {limit} bytes; the connection was closed',
    action: '',
    exitCode: EXIT.data,
  },
  FRAME_MALFORMED: {
    what: 'malformed message: {problem}',
    why: 'the connection was closed',
    action: '',
    exitCode: EXIT.data,
  },
  WRONG_CLUSTER: {
    what: 'rejected a message from cluster {theirs}',
    why: 'this node belongs to cluster {ours}',
    action: 'check the join token that was used on the other node',
    exitCode: EXIT.data,
  },
  UNKNOWN_PEER: {
    what: 'rejected a connection from {peer}',
    why: 'its identity does not belong to any node of this cluster',
    action: 'add the host to the cluster with holdfast cluster join',
    exitCode: EXIT.noPermission,
  },
  MEMBER_BARRED: {
    what: 'this node was excluded from the cluster by a forced recovery',
    why: "the cluster is now {cluster}, and this node's stored state is no longer valid",
    action: 'empty {stateDir}, start the daemon and join with a new token (holdfast cluster token)',
    exitCode: EXIT.data,
  },
  MEMBER_COPIED: {
    what: 'this host is a copy of node {name}, which is running elsewhere with the same identity',
    why: 'the other nodes are already in contact with {name}, and two hosts cannot share an identity',
    action:
      'empty {stateDir} on this host, set a unique name in its node settings, and join with a new token',
    exitCode: EXIT.data,
  },
  MEMBER_MOVED: {
    what: 'node {name} was last run on other hardware, and no other node answers',
    why: 'this host may be a copy of {name}, which may be running elsewhere',
    action: 'start another node; or, if the former host is permanently off, delete {stateDir}/hardware-uuid',
    exitCode: EXIT.error,
  },
  NAME_CHANGED: {
    what: 'the node settings name this node {name}, but it joined the cluster as {joinedAs}',
    why: 'a node cannot be renamed in place, because constraints, fence devices and agents know it by its name',
    action:
      'set "name" to {joinedAs} again; to rename the node, then start it, run "holdfast cluster remove {joinedAs}" ' +
      'on another node, empty {stateDir}, change "name", and join with a new token',
    exitCode: EXIT.configuration,
  },
  MEMBER_REPLACED: {
    what: 'this host is no longer node {name}: {problem}',
    why: 'the cluster continues without this host and rejects its identity',
    action:
      'leave the daemon stopped, or uninstall the package; to rejoin, empty {stateDir}, start the daemon ' +
      'and join with a new token (holdfast cluster token), under a different name if {name} is in use',
    exitCode: EXIT.data,
  },
  MEMBER_TOO_OLD: {
    what: '{node} supports only feature level {level}',
    why: 'the cluster is already using feature level {needed}',
    action: 'upgrade {node} to the version that the other nodes run, then start it again',
    exitCode: EXIT.data,
  },
  CLUSTER_TOO_OLD: {
    what: 'an older version runs the cluster at feature level {level}, on {nodes}',
    why: 'this version can join a running cluster only from feature level 9, that of 0.12.0',
    action:
      'run "holdfast cluster stop --all" on one of those nodes, upgrade every node, and start the daemons again',
    exitCode: EXIT.data,
  },
  MIGRATION_PENDING: {
    what: 'the cluster waits for {nodes}',
    why: 'its store is from a version before 0.12.0, and is migrated when all nodes run this version',
    action:
      'upgrade and start those nodes, and wait until they have joined; if one is gone, use "holdfast node confirm" and "holdfast cluster remove"',
    exitCode: EXIT.unsafe,
  },
  RECOVERY_REFUSED: {
    what: 'forced recovery refused: {problem}',
    why: 'a forced recovery removes the votes of all other nodes and may lose acknowledged changes',
    action: 'run it only on the surviving node, and only when a majority of the voters is permanently lost',
    exitCode: EXIT.unsafe,
  },
  STORE_CORRUPT: {
    what: 'the store at {path} is corrupt: {problem}',
    why: 'a record has an invalid checksum or is out of place',
    action:
      'empty the state directory, start the daemon, and join with a new token (holdfast cluster token); never copy or repair a store',
    exitCode: EXIT.data,
  },
  STORE_OUTDATED: {
    what: 'the store of {node} is older than the state that {node} has acknowledged: {problem}',
    why: 'the store was restored from a backup, so it may be missing votes and acknowledged changes',
    action: 'empty the state directory and join this node to the cluster again; never restore a store',
    exitCode: EXIT.data,
  },
  STORE_LOCKED: {
    what: 'the store at {path} is in use',
    why: 'another daemon holds its lock',
    action: 'stop the other daemon first',
    exitCode: EXIT.exists,
  },
  STORE_WRITE_FAILED: {
    what: 'cannot write to disk: {problem}',
    why: 'a node can neither start nor apply changes without saving its state; it recovers when the disk does',
    action: 'free up space on the disk that holds the state directory, or repair the disk',
    exitCode: EXIT.unavailable,
  },
  NOT_A_MEMBER: {
    what: 'this host is not part of a cluster yet',
    why: 'its state directory {stateDir} contains no cluster membership',
    action:
      'create a cluster with holdfast cluster init, or join one with holdfast cluster join and a join token',
    exitCode: EXIT.unavailable,
  },
  MEMBER_STARTING: {
    what: 'this node of cluster {cluster} is still starting: {problem}',
    why: 'it accepts requests once it has joined the other nodes',
    action: '',
    exitCode: EXIT.unavailable,
  },
  ALREADY_A_MEMBER: {
    what: 'this node already belongs to cluster {cluster}',
    why: '{problem}',
    action:
      'to leave that cluster, run holdfast cluster remove on another node, then stop holdfastd on this node ' +
      'and empty its state directory',
    exitCode: EXIT.exists,
  },
  NAME_TAKEN: {
    what: 'a node named {name} already exists and is {status}',
    why: 'a host can replace a node only after that node has left the cluster or has been fenced',
    action:
      'join under a different name (holdfast cluster join --node NAME), or first stop the existing {name}: ' +
      'run holdfast cluster stop on it, run holdfast node fence {name}, or verify that it is powered off ' +
      'and run holdfast node confirm {name} --powered-off --reason TEXT',
    exitCode: EXIT.data,
  },
  TOKEN_INVALID: {
    what: 'cannot use the join token: {problem}',
    why: '',
    action: 'paste the complete token as one line, or create a new one with holdfast cluster token',
    exitCode: EXIT.data,
  },
  TOKEN_EXPIRED: {
    what: 'the join token expired at {expiredAt}',
    why: "expiry is determined by the cluster's clock",
    action: 'create a new token with holdfast cluster token',
    exitCode: EXIT.noPermission,
  },
  JOIN_FAILED: {
    what: 'cannot join the cluster: {problem}',
    why: 'tried every address in the token: {addresses}',
    action:
      'check that these addresses are reachable from this host; if the token has been used up, create a new ' +
      'one with holdfast cluster token',
    exitCode: EXIT.unavailable,
  },
  LOCAL_CONFIG_INVALID: {
    what: 'invalid node settings in {path}: {problem}',
    why: '',
    action: '',
    exitCode: EXIT.configuration,
  },
  SETTING_UNUSABLE: {
    what: 'cannot use the setting "{setting}" ({value}) on this host: {problem}',
    why: 'the daemon cannot start; systemd retries every second',
    action: 'fix the cause, or change the value in the node settings',
    exitCode: EXIT.unavailable,
  },
  REQUEST_INVALID: {
    what: 'invalid request: {problem}',
    why: '',
    action: 'if the holdfast command sent this request, check that it has the same version as the daemon',
    exitCode: EXIT.usage,
  },
  REQUEST_TOO_LARGE: {
    what: 'request too large (the limit is {limit} bytes)',
    why: '',
    action: 'send a large change in parts, as holdfast configure does (POST /v1/configuration/parts)',
    exitCode: EXIT.data,
  },
  NO_MACHINES: {
    what: 'cannot run this example on this host: {problem}',
    why: 'it runs in containers with systemd and their own network, which requires root and kernel namespaces',
    action:
      'run it as root on a Linux host with systemd, or generate the configuration for your own nodes: ' +
      'holdfast example NAME --nodes n1,n2',
    exitCode: EXIT.unavailable,
  },
  ACCESS_DENIED: {
    what: 'permission denied: user {user} may not {problem}',
    why: "the cluster's ACLs (enable-acl) or the role of the token do not allow it",
    action: 'ask the cluster administrator for access, or use a different user',
    exitCode: EXIT.noPermission,
  },
  SIGN_IN_REFUSED: {
    what: 'invalid dashboard sign-in link or token',
    why: 'it is unknown, already used, expired or revoked',
    action: 'run holdfast dashboard to get a new link, or ask an administrator to create a token',
    exitCode: EXIT.noPermission,
  },
  EDIT_EXPIRED: {
    what: 'this edit has expired',
    why: "the dashboard's server no longer has the configuration from which it started",
    action: 'preview it again',
    exitCode: EXIT.usage,
  },
  TOO_MANY_REQUESTS: {
    what: 'too many pending requests (the limit is {limit})',
    why: '',
    action: 'try again in a moment',
    exitCode: EXIT.unavailable,
  },
  ASSERTION: {
    what: 'internal error: {problem}',
    why: '',
    action: 'report this as a bug and include its log',
    exitCode: EXIT.error,
  },
} as const satisfies Record<string, CatalogueEntry>;

export type ErrorCode = keyof typeof CATALOGUE;
