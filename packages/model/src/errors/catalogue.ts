/** Exit codes of commands. They match those of Pacemaker's tools where an equivalent exists. */
export const EXIT = {
  ok: 0,
  error: 1,
  usage: 64,
  data: 65,
  noInput: 66,
  unavailable: 69,
  noPermission: 77,
  configuration: 78,
  notConnected: 102,
  noSuchObject: 105,
  noQuorum: 106,
  unsafe: 107,
  exists: 108,
  timeout: 124,
} as const;

/** One error of the catalogue. */
export interface CatalogueEntry {
  /** Error message template; `{name}` is replaced by the error detail of that name. */
  readonly what: string;
  readonly why: string;
  /** Suggested remedy. */
  readonly action: string;
  readonly exitCode: number;
}

/** All errors that can be returned to a user or peer. Codes are stable; a test compares them with docs/errors.md. */
export const CATALOGUE = {
  EDITOR_FAILED: {
    what: 'the editor {editor} failed: {problem}',
    why: 'nothing was changed',
    action: 'set EDITOR to the editor you want',
    exitCode: EXIT.error,
  },
  USAGE: {
    what: '{problem}',
    why: 'the command was not given what it needs',
    action: 'see the help of the command',
    exitCode: EXIT.usage,
  },
  CONFIG_SYNTAX: {
    what: 'cannot read the statement: {problem}',
    why: 'the text does not follow the statement grammar',
    action: 'correct the statement at the position named',
    exitCode: EXIT.data,
  },
  CONFIG_INVALID: {
    what: 'the configuration is not valid: {problem}',
    why: 'a change must leave the whole configuration valid',
    action: 'correct the object named; nothing was applied',
    exitCode: EXIT.configuration,
  },
  CONFIG_UNSUPPORTED: {
    what: '{problem}',
    why: 'a running cluster would not carry out this part of the configuration',
    action: 'use the alternative named; nothing was applied',
    exitCode: EXIT.configuration,
  },
  JSON_INVALID: {
    what: 'cannot read the {what}: {problem}',
    why: 'the JSON does not have the shape this version expects',
    action: 'send it again from a client of the same version',
    exitCode: EXIT.data,
  },
  CONFIG_CONFLICT: {
    what: 'the object {id} was changed by somebody else meanwhile',
    why: 'the expected revision {expected} is not the current one {actual}',
    action: 'read the configuration again and repeat the change',
    exitCode: EXIT.exists,
  },
  CONFIG_EXISTS: {
    what: 'there is already an object {id}',
    why: 'ids are unique in a configuration',
    action: 'choose another id, or change the object with holdfast configure edit or load',
    exitCode: EXIT.exists,
  },
  RENAME_RUNNING: {
    what: '{id} runs on {nodes}, and was not renamed',
    why: 'its agent knows what it has started by that name, so that it can only go on under another one after a restart',
    action:
      'holdfast resource stop {id}, configure rename {id} {to}, resource start {to}; or add --force, which restarts it',
    exitCode: EXIT.exists,
  },
  AGENT_RUNS: {
    what: 'the resource that {agent} has with these parameters runs here already',
    why: 'the test would stop it',
    action: 'stop it first, or give parameters of something that nobody uses',
    exitCode: EXIT.exists,
  },
  AGENT_REFUSES: {
    what: '{problem}',
    why: 'this is not what the agents say about themselves; nothing was applied',
    action: 'correct it, or apply it all the same with --force',
    exitCode: EXIT.configuration,
  },
  DATABASE_NOT_READY: {
    what: '{operation} of {id} is refused: {problem}',
    why: 'it would interrupt the database or put commits at risk; nothing was changed',
    action: 'see holdfast db status, correct the cause, and try again',
    exitCode: EXIT.error,
  },
  DATABASE_STEP_FAILED: {
    what: '{operation} failed: {problem}',
    why: 'the remaining steps were not taken, and the cluster manages {id} as before',
    action: 'see holdfast db status and holdfast status',
    exitCode: EXIT.error,
  },
  MIGRATION_FAILED: {
    what: 'the live migration of {id} failed: {problem}',
    why: 'the cluster recovers from that with a stop and a start; {state}',
    action: 'correct the cause, then run: holdfast resource cleanup {id}',
    exitCode: EXIT.error,
  },
  MOVE_REFUSED: {
    what: '{id} cannot run {where}: {problem}',
    why: 'the cluster would not place it there; nothing was applied',
    action:
      'remove what keeps it away (see holdfast resource why {id}), or leave the constraint all the same with --force',
    exitCode: EXIT.configuration,
  },
  DRILL_REFUSED: {
    what: 'no drill: {problem}',
    why: 'a drill begins only when all that it disturbs is forecast to come back; nothing was touched',
    action: 'put that right (see holdfast status), or ask for another drill',
    exitCode: EXIT.configuration,
  },
  NOT_CONFIRMED: {
    what: 'nothing was applied: {problem}',
    why: 'it stops something that runs for longer than a restart takes, or fences a machine',
    action: 'see the plan with --dry-run; confirm it with --yes',
    exitCode: EXIT.unsafe,
  },
  CONFIG_TOO_LARGE: {
    what: 'the configuration has {size} bytes',
    why: 'the limit is {limit} bytes',
    action: 'make it smaller; nothing was applied',
    exitCode: EXIT.data,
  },
  STAGED_INCOMPLETE: {
    what: 'of the large change {id} there are {present} parts instead of {wanted}',
    why: 'parts are taken in order, and forgotten when no further one comes for a minute; nothing was applied',
    action: 'send the change again from its first part, under another id',
    exitCode: EXIT.unavailable,
  },
  STAGE_FULL: {
    what: 'there is no room for another large change: {count} are under way, with {chars} characters',
    why: 'large changes are kept in parts until they are whole, and all of them together are bounded',
    action: 'try again in a minute; nothing was applied',
    exitCode: EXIT.unavailable,
  },
  XML_SYNTAX: {
    what: 'cannot read the XML document: {problem}',
    why: 'the text is not a well-formed document of the kind expected',
    action: 'correct the document at the position named',
    exitCode: EXIT.data,
  },
  XML_LIMIT: {
    what: 'the XML document has more than {limit} {what}',
    why: 'documents are read within bounds of time and memory',
    action: 'use a smaller document',
    exitCode: EXIT.data,
  },
  CONSTRAINTS_TOO_MANY: {
    what: 'with {constraint}, the constraints relate more than {limit} resources or pairs of resources',
    why: 'sets, tags and patterns are written out for each pair; nothing is decided on a part of the constraints',
    action: 'use groups or sequential sets, which relate neighbours only, or smaller sets',
    exitCode: EXIT.configuration,
  },
  OUTPUT_TOO_LARGE: {
    what: 'the {what} would have more than {limit} characters',
    why: 'more cannot be held as one text',
    action: 'reduce what the configuration relates to each other, or print something else',
    exitCode: EXIT.data,
  },
  CIB_INVALID: {
    what: 'the cluster information is not valid: {problem}',
    why: 'the document does not follow the CIB schema',
    action: 'correct the element at the position named',
    exitCode: EXIT.configuration,
  },
  GRAPH_INVALID: {
    what: 'the transition graph is not valid: {problem}',
    why: 'the document does not have the form of a transition graph',
    action: 'correct the element at the position named',
    exitCode: EXIT.data,
  },
  FILE_UNWRITABLE: {
    what: 'cannot write {path}',
    why: '{problem}',
    action: 'check the folder, the permissions and the free space',
    exitCode: EXIT.error,
  },
  FILE_UNREADABLE: {
    what: 'cannot read {path}',
    why: 'the file does not exist or may not be read',
    action: 'check the name and the permissions',
    exitCode: EXIT.noInput,
  },
  NEEDS_CLUSTER: {
    what: '{problem} needs a running cluster',
    why: 'the command works on the file {path}, where nothing runs',
    action: 'leave out --file, and unset CIB_file',
    exitCode: EXIT.usage,
  },
  NO_SUCH_OBJECT: {
    what: 'there is no {kind} {id}',
    why: 'the configuration or status does not hold it',
    action: 'see what there is: holdfast status --all, and holdfast configure show',
    exitCode: EXIT.noSuchObject,
  },
  NOT_KEPT: {
    what: 'no member has {kind} {id}',
    why: 'there never was one, or it is too old to be kept',
    action: 'see which there are: holdfast history, holdfast configure versions',
    exitCode: EXIT.noSuchObject,
  },
  NOT_CONNECTED: {
    what: 'cannot reach the daemon at {socket}',
    why: '{problem}',
    action:
      'start holdfastd, or see why it ended: systemctl status holdfastd; or name its socket with --socket',
    exitCode: EXIT.notConnected,
  },
  NO_QUORUM: {
    what: 'the cluster has no quorum',
    why: 'this member cannot reach more than half of the votes',
    action: 'restore the network or start more members',
    exitCode: EXIT.noQuorum,
  },
  NO_LEADER: {
    what: 'no leader is known yet',
    why: 'an election is under way or quorum is lost',
    action: 'try again in a few seconds; if that does not help, see what is missing: holdfast status',
    exitCode: EXIT.unavailable,
  },
  TEXT_ENCODING: {
    what: 'cannot read the text: {problem}',
    why: 'text is read as UTF-8, as UTF-16, or in the encoding that its XML declaration names',
    action: 'save it as UTF-8',
    exitCode: EXIT.data,
  },
  TIMEOUT: {
    what: '{operation} did not finish within {timeoutMs} ms',
    why: '{problem}',
    action: 'see the status of the cluster, then try again',
    exitCode: EXIT.timeout,
  },
  FENCING_FAILED: {
    what: '{node} was not fenced: {problem}',
    why: 'only a fence device that confirms proves that a machine is off',
    action:
      'check the fence devices, or once you have seen that it is off: holdfast node confirm {node} --powered-off --reason TEXT',
    exitCode: EXIT.error,
  },
  FENCING_REFUSED: {
    what: '{node} cannot be confirmed as fenced: {problem}',
    why: 'a member in contact with the cluster is not off',
    action: 'switch it off first, or fence it with holdfast node fence',
    exitCode: EXIT.unsafe,
  },
  UNSAFE_RECOVERY_REFUSED: {
    what: 'unsafe-recovery was not switched on: this cluster has two votes',
    why: 'of two voters neither decides anything without the other one; both would, when only the link is cut',
    action: 'add a witness (holdfast cluster token --witness), or power control',
    exitCode: EXIT.unsafe,
  },
  WITNESS_REFUSED: {
    what: '{store} cannot hold the witness object: {problem}',
    why: 'both machines have to create, read and delete objects there, and neither may create what exists',
    action: 'correct the address, the key or its rights; nothing was changed',
    exitCode: EXIT.unavailable,
  },
  PACEMAKER_MANAGES: {
    what: 'maintenance does not end: a Pacemaker manages services on this machine',
    why: 'both would start and stop the same services',
    action:
      'stop it on every machine (systemctl disable --now pacemaker corosync), with its services in maintenance; see docs/moving-from-pacemaker.md',
    exitCode: EXIT.unsafe,
  },
  GO_ON_REFUSED: {
    what: '{self} cannot go on without {node} on your word alone: {problem}',
    why: 'of two voters only one that has been up since both had a majority together has everything',
    action:
      'start {node}; if it is gone for good: holdfast cluster recover --survivor {self} --reason TEXT --yes',
    exitCode: EXIT.unsafe,
  },
  MEMBER_STAYS: {
    what: '{node} stays on the member list: {problem}',
    why: 'what it may still run has to be proven gone before the others can forget it',
    action:
      'fence it (holdfast node fence), or see that it is off and say so (holdfast node confirm NODE --powered-off --reason TEXT)',
    exitCode: EXIT.unsafe,
  },
  FRAME_TOO_LARGE: {
    what: 'a message of {size} bytes was refused',
    why: 'the limit is {limit} bytes',
    action: 'none: the connection was closed',
    exitCode: EXIT.data,
  },
  FRAME_MALFORMED: {
    what: 'a message could not be read: {problem}',
    why: 'the bytes do not follow the protocol',
    action: 'none: the connection was closed',
    exitCode: EXIT.data,
  },
  WRONG_CLUSTER: {
    what: 'a message of cluster {theirs} was refused',
    why: 'this member belongs to cluster {ours}',
    action: 'check the join token used on the other member',
    exitCode: EXIT.data,
  },
  UNKNOWN_PEER: {
    what: 'a connection from {peer} was refused',
    why: 'its identity is not in the member list',
    action: 'join it with holdfast cluster join',
    exitCode: EXIT.noPermission,
  },
  MEMBER_BARRED: {
    what: 'this member was left behind by a forced recovery of the cluster',
    why: 'the cluster is {cluster} now, and what this member remembers does not count any more',
    action: 'empty {stateDir}, start the daemon and join with a new token (holdfast cluster token)',
    exitCode: EXIT.data,
  },
  MEMBER_COPIED: {
    what: 'this machine is a copy: {name} runs elsewhere, with the same identity',
    why: 'the other members hear {name} while this daemon is only starting, and a member is there once',
    action:
      'empty {stateDir} here, give the machine a name of its own in its configuration, and join it with a new token',
    exitCode: EXIT.data,
  },
  MEMBER_REPLACED: {
    what: 'this machine is not {name} any more: {problem}',
    why: 'the cluster goes on without it, and refuses its identity',
    action:
      'leave it off, or remove the package; to have it as a member, empty {stateDir}, start the daemon and join with a new token (holdfast cluster token), under another name if {name} is taken',
    exitCode: EXIT.data,
  },
  MEMBER_TOO_OLD: {
    what: '{node} speaks feature level {level} only',
    why: 'every member of the cluster speaks level {needed}, and the cluster has begun to use it',
    action: 'install the version of the other members on it, then start it again',
    exitCode: EXIT.data,
  },
  RECOVERY_REFUSED: {
    what: 'the cluster was not recovered by force: {problem}',
    why: 'a forced recovery drops the votes of all other members and may lose acknowledged changes',
    action: 'use it only on the surviving member when a majority is gone for good',
    exitCode: EXIT.unsafe,
  },
  STORE_CORRUPT: {
    what: 'the store at {path} is damaged: {problem}',
    why: 'a record does not match its checksum or its place',
    action:
      'empty the state directory, start the daemon, and join with a new token (holdfast cluster token); never copy or repair a store',
    exitCode: EXIT.data,
  },
  STORE_OUTDATED: {
    what: 'the store of {node} is older than what {node} has promised: {problem}',
    why: 'it was restored from a backup, so votes and acknowledged changes may be missing in it',
    action: 'empty the state directory and join this member anew; never restore a store',
    exitCode: EXIT.data,
  },
  STORE_LOCKED: {
    what: 'the store at {path} is in use',
    why: 'another daemon holds its lock',
    action: 'stop the other daemon first',
    exitCode: EXIT.exists,
  },
  STORE_WRITE_FAILED: {
    what: 'a durable write failed: {problem}',
    why: 'the disk refused it, so no promise can be kept',
    action:
      'make room on the disk of the state directory, or repair it; the daemon has ended, and systemd starts it again until it can write',
    exitCode: EXIT.unavailable,
  },
  NOT_A_MEMBER: {
    what: 'this daemon belongs to no cluster yet',
    why: 'its state directory {stateDir} holds no membership',
    action: 'run holdfast cluster init here, or holdfast cluster join with a token of an existing cluster',
    exitCode: EXIT.unavailable,
  },
  MEMBER_STARTING: {
    what: 'this member of {cluster} is starting: {problem}',
    why: 'it answers once it has joined the others',
    action: 'wait, or remove what it waits for',
    exitCode: EXIT.unavailable,
  },
  ALREADY_A_MEMBER: {
    what: 'this daemon already belongs to the cluster {cluster}',
    why: 'its state directory {stateDir} holds a membership',
    action:
      'take it out of that cluster first: holdfast cluster remove, on another member; then stop holdfastd, and empty the state directory',
    exitCode: EXIT.exists,
  },
  NAME_TAKEN: {
    what: 'a member named {name} exists, and is {status}',
    why: 'a machine takes the place of another one only after that has left, or is proven to be off',
    action:
      'give this machine another name: holdfast cluster join --node NAME; or end the other {name} first: holdfast cluster stop there, ' +
      'holdfast node fence {name}, or, when you have seen that it is off, holdfast node confirm {name} --powered-off --reason TEXT',
    exitCode: EXIT.data,
  },
  TOKEN_INVALID: {
    what: 'the join token cannot be used: {problem}',
    why: 'a token is one line of text made by holdfast cluster token, with a checksum at its end',
    action: 'paste the whole token, or make a new one with holdfast cluster token',
    exitCode: EXIT.data,
  },
  TOKEN_EXPIRED: {
    what: 'the join token expired at {expiredAt}',
    why: 'a token is valid for a limited time, by the clock of the cluster',
    action: 'make a new one with holdfast cluster token',
    exitCode: EXIT.noPermission,
  },
  JOIN_FAILED: {
    what: 'no member let this machine join: {problem}',
    why: 'every address in the token was tried: {addresses}',
    action:
      'check that the addresses can be reached from here, or make a new token, if this one is used up: holdfast cluster token',
    exitCode: EXIT.unavailable,
  },
  LOCAL_CONFIG_INVALID: {
    what: 'the local configuration {path} is not valid: {problem}',
    why: 'the daemon starts only with settings it understands in full',
    action: 'correct the setting named',
    exitCode: EXIT.configuration,
  },
  SETTING_UNUSABLE: {
    what: 'the setting "{setting}" ({value}) cannot be used on this machine: {problem}',
    why: 'the daemon does not start without it; systemd tries again every second',
    action: 'repair what the setting names, or correct it in the local configuration',
    exitCode: EXIT.unavailable,
  },
  REQUEST_INVALID: {
    what: 'the request cannot be read: {problem}',
    why: 'the daemon cannot do anything with it',
    action:
      'correct what is named; if you did not write it, the command is of another version than the daemon',
    exitCode: EXIT.usage,
  },
  REQUEST_TOO_LARGE: {
    what: 'a request of more than {limit} bytes was refused',
    why: 'the control API bounds the size of a request',
    action: 'send a large change in parts, as holdfast configure does (POST /v1/configuration/parts)',
    exitCode: EXIT.data,
  },
  NO_MACHINES: {
    what: 'this design cannot be tried on this machine: {problem}',
    why: 'it runs on machines with systemd and a network of their own, which root makes in namespaces of the kernel',
    action:
      'run it as root on a Linux with systemd, or write it for your machines: holdfast example NAME --for n1,n2',
    exitCode: EXIT.unavailable,
  },
  ACCESS_DENIED: {
    what: 'user {user} may not {problem}',
    why: 'the access rules of the configuration say so (enable-acl), or the role of the token that was used',
    action: 'ask who runs the cluster, or use another user',
    exitCode: EXIT.noPermission,
  },
  SIGN_IN_REFUSED: {
    what: 'this key does not open the page',
    why: 'it is not known, was used before, has ended or was revoked',
    action: 'run holdfast dashboard for a new address, or have an operator make a token',
    exitCode: EXIT.noPermission,
  },
  TOO_MANY_REQUESTS: {
    what: 'the daemon has {limit} requests waiting and takes no more',
    why: 'the number of requests waiting for an answer is bounded',
    action: 'try again in a moment',
    exitCode: EXIT.unavailable,
  },
  ASSERTION: {
    what: 'an internal check failed: {problem}',
    why: 'the daemon found itself in a state that must never occur',
    action: 'the daemon has stopped; report its log',
    exitCode: EXIT.error,
  },
} as const satisfies Record<string, CatalogueEntry>;

/** The stable code of an error. */
export type ErrorCode = keyof typeof CATALOGUE;
