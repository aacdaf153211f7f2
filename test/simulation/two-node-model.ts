/**
 * A model of every reachable state of two voters, with the rules that let one continue alone: after fencing is
 * confirmed by a device or an operator (rule 9), and after the other leaves cleanly (rule 13). Resources are never
 * stopped on quorum loss here, and a node restarts a crashed one at any time (rule 15), so a second instance would be
 * found. There are no clocks, and every possible
 * order of events is explored.
 *
 * Not modelled: services on non-voting nodes, and watchdog fencing (rule 11), which never counts between two voters.
 */

/** Rules that can be disabled, to check that the model then finds a violation. */
export interface ModelRules {
  /** Rule 6: a new incarnation has no authority before it has joined. */
  readonly zeroAuthority: boolean;
  /** Rule 9 ii: a fencing confirmation must cover the peer's last joined incarnation or a later one. */
  readonly targetLife: boolean;
  /** Rule 13: a node that has persisted a voter list without itself no longer breaks ties. */
  readonly leaverYields: boolean;
  /** Rule 13: the single-voter list takes effect only once both nodes have it. */
  readonly bothHaveTheList: boolean;
  /** Rule 14: the silence of the peer lets a node fence it early, but is no confirmation. */
  readonly silenceProvesNothing: boolean;
  /** Rule 15: a node does not restart an instance that it has recorded as stopped. */
  readonly stopEndsRestarts: boolean;
  /** Rule 15: a new incarnation does not restart what an earlier one owned. */
  readonly bootEndsRestarts: boolean;
}

export const ALL_RULES: ModelRules = {
  zeroAuthority: true,
  targetLife: true,
  leaverYields: true,
  bothHaveTheList: true,
  silenceProvesNothing: true,
  stopEndsRestarts: true,
  bootEndsRestarts: true,
};

/** The result of the search. `violation` is the first violated invariant, `steps` the shortest path to it. */
export interface ModelResult {
  readonly states: number;
  readonly violation: string | undefined;
  readonly steps: readonly string[];
}

/** The last voter list in a log. `only0?` is the list of node 0 alone, not known to be committed. */
const LISTS = ['both', 'only0?', 'only1?', 'only0', 'only1'] as const;
type List = (typeof LISTS)[number];

/**
 * The service on a node. Only `running` is active. The others learn of `stopped` and `forgotten`, but not of `crashed`.
 * `forgotten` is the state of a node that would restart although it has given the service up, against the rules.
 */
const SERVICES = ['stopped', 'running', 'crashed', 'forgotten'] as const;

interface Member {
  up: boolean;
  life: number;
  /** True if this incarnation has had authority together with its peer, or is the sole voter. */
  joined: boolean;
  list: List;
  /** The acknowledged writes in the node's log, as a bit mask. */
  log: number;
  service: (typeof SERVICES)[number];
  /** The peer's newest incarnation that this node has joined with. */
  otherLife: number;
}

/** An attempt to fence the peer. `proven` is true once the confirmation is in flight. */
interface Confirmation {
  readonly by: number;
  readonly byLife: number;
  readonly confirmed: boolean;
  readonly targetLife: number;
}

interface State {
  members: [Member, Member];
  linked: boolean;
  /** The writes that have been acknowledged to a client, as a bit mask. */
  acknowledged: number;
  confirmations: Confirmation[];
  /** A start command in flight to one incarnation of a node. */
  order: { readonly to: number; readonly life: number } | undefined;
}

const MAX_INCARNATIONS = 3;
const MAX_CONFIRMATIONS = 2;

/** Packs a state into a number: 13 bits per node, 3 for link and writes, 7 per fencing, 4 for the command. */
function pack({ members, linked, acknowledged, confirmations, order }: State): number {
  let low = 0;
  for (const { up, life, joined, list, log, service, otherLife } of members) {
    low = low * 2 + Number(up);
    low = low * 4 + life;
    low = low * 2 + Number(joined);
    low = low * 8 + LISTS.indexOf(list);
    low = low * 4 + log;
    low = low * 4 + SERVICES.indexOf(service);
    low = low * 4 + otherLife;
  }
  let high = Number(linked) * 4 + acknowledged;
  const packed = confirmations.map(
    ({ by, byLife, confirmed, targetLife }) => 64 + by * 32 + byLife * 8 + Number(confirmed) * 4 + targetLife,
  );
  packed.sort((left, right) => left - right);
  for (let at = 0; at < MAX_CONFIRMATIONS; at++) high = high * 128 + (packed[at] ?? 0);
  high = high * 8 + (order ? order.to * 4 + order.life : 0);
  return high * 2 ** 26 + low;
}

function unpack(key: number): State {
  let low = key % 2 ** 26;
  let high = (key - low) / 2 ** 26;
  const take = (size: number) => {
    const value = low % size;
    low = (low - value) / size;
    return value;
  };
  const takeHigh = (size: number) => {
    const value = high % size;
    high = (high - value) / size;
    return value;
  };
  const member = (): Member => {
    const otherLife = take(4);
    const service = SERVICES[take(4)] as Member['service'];
    const log = take(4);
    const list = LISTS[take(8)] as List;
    const joined = take(2) === 1;
    const life = take(4);
    return { up: take(2) === 1, life, joined, list, log, service, otherLife };
  };
  const second = member();
  const first = member();
  const ordered = takeHigh(8);
  const confirmations: Confirmation[] = [];
  for (let at = 0; at < MAX_CONFIRMATIONS; at++) {
    const text = takeHigh(128);
    if (text < 64) continue;
    const rest = text - 64;
    confirmations.push({
      by: rest >> 5,
      byLife: (rest >> 3) & 3,
      confirmed: ((rest >> 2) & 1) === 1,
      targetLife: rest & 3,
    });
  }
  const acknowledged = takeHigh(4);
  const order = ordered === 0 ? undefined : { to: ordered >> 2, life: ordered & 3 };
  return { members: [first, second], linked: high === 1, acknowledged, confirmations, order };
}

function copyOf({ members: [a, b], confirmations, ...rest }: State): State {
  return { ...rest, members: [{ ...a }, { ...b }], confirmations: [...confirmations] };
}

type Emit = (step: string, change: (next: State) => void) => void;

function isSole(member: Member, at: number): boolean {
  return member.list === `only${at}`;
}

/** Returns true if both nodes have authority and each knows the other's current incarnation. */
function areTogether([a, b]: State['members']): boolean {
  return a.up && b.up && a.joined && b.joined && a.otherLife === b.life && b.otherLife === a.life;
}

function powerOff(member: Member, rules: ModelRules): void {
  const service = rules.bootEndsRestarts || !owns(member) ? 'stopped' : 'forgotten';
  Object.assign(member, { up: false, joined: false, service });
}

/** Returns true if a node's records do not show the service as stopped. */
function owns({ service }: Member): boolean {
  return service === 'running' || service === 'crashed';
}

function nextWrite(state: State): number {
  return state.acknowledged === 0 ? 1 : state.acknowledged === 1 ? 2 : 0;
}

/** Emits the steps that involve only one node. */
function stepsOfOne(state: State, at: 0 | 1, rules: ModelRules, emit: Emit): void {
  const member = state.members[at];
  const { up, life, joined, list, service } = member;
  if (!up) {
    if (life < MAX_INCARNATIONS)
      emit(`boot ${at}`, ({ members }) => {
        const joins = !rules.zeroAuthority || isSole(member, at);
        Object.assign(members[at], { up: true, life: life + 1, joined: joins });
      });
    return;
  }
  emit(`crash ${at}`, ({ members }) => powerOff(members[at], rules));
  const become = (step: string, next: Member['service']) =>
    emit(step, ({ members }) => {
      members[at].service = next;
    });
  if (owns(member)) become(`stop on ${at}`, rules.stopEndsRestarts ? 'stopped' : 'forgotten');
  if (service === 'running') become(`the service crashes on ${at}`, 'crashed');
  if (service === 'crashed' || service === 'forgotten')
    become(`${at} restarts the service in place`, 'running');
  if (isSole(member, at) && joined) {
    const write = nextWrite(state);
    if (write > 0)
      emit(`write by ${at} alone`, (next) => {
        next.members[at].log |= write;
        next.acknowledged |= write;
      });
    if (!owns(member) && !state.order) become(`start by ${at} alone`, 'running');
  }
  const yields = rules.leaverYields && list === `only${1 - at}?`;
  const isTied = joined && (list === 'both' || list.endsWith('?')) && !yields;
  const asked = state.confirmations.some(({ by, byLife }) => by === at && byLife === life);
  if (!isTied || asked || state.confirmations.length === MAX_CONFIRMATIONS) return;
  // The order may come at any time, so this covers every turn and all evidence that shortens one, right or wrong.
  if (!state.linked)
    emit(`${at} has the other one fenced`, ({ confirmations }) => {
      confirmations.push({ by: at, byLife: life, confirmed: false, targetLife: 0 });
    });
  const other = state.members[1 - at] as Member;
  if (!state.linked && !rules.silenceProvesNothing)
    emit(`${at} takes the silence of ${1 - at} for a confirmation`, ({ confirmations }) => {
      confirmations.push({ by: at, byLife: life, confirmed: true, targetLife: member.otherLife });
    });
  if (!other.up)
    emit(`a person sees that ${1 - at} is off and tells ${at}`, ({ confirmations }) => {
      confirmations.push({ by: at, byLife: life, confirmed: true, targetLife: other.life });
    });
}

/** Emits the steps of the fence devices, which may act and respond at any time, or never. */
function stepsOfConfirmations(state: State, rules: ModelRules, emit: Emit): void {
  state.confirmations.forEach((confirmation, index) => {
    const { by, byLife, confirmed, targetLife } = confirmation;
    const member = state.members[by] as Member;
    emit(confirmed ? `the answer to ${by} is lost` : `the order of ${by} is lost`, ({ confirmations }) => {
      confirmations.splice(index, 1);
    });
    if (!confirmed) {
      emit(`the device resets ${1 - by}`, ({ members, confirmations }) => {
        const target = members[1 - by] as Member;
        powerOff(target, rules);
        confirmations[index] = { by, byLife, confirmed: true, targetLife: target.life };
      });
      return;
    }
    const yields = rules.leaverYields && member.list === `only${1 - by}?`;
    const isTied = member.up && member.joined && (member.list === 'both' || member.list.endsWith('?'));
    if (!isTied || yields) return;
    if (member.life !== byLife) return;
    if (rules.targetLife && targetLife < member.otherLife) return;
    emit(`${by} goes on alone`, ({ members, confirmations }) => {
      (members[by] as Member).list = by === 0 ? 'only0' : 'only1';
      confirmations.splice(index, 1);
    });
  });
}

/** Emits the steps of two connected nodes that are both voters. */
function stepsTogether(state: State, emit: Emit): void {
  const [a, b] = state.members;
  const isCommon = (list: List) => list === 'both' || list.endsWith('?');
  if (!isCommon(a.list) || !isCommon(b.list)) return;
  if (!areTogether(state.members)) {
    // The longer log wins. A list that only one node has is uncommitted, and is replicated to the other.
    const list = a.list === 'both' ? b.list : a.list;
    if (a.list !== 'both' && b.list !== 'both' && a.list !== b.list) return;
    emit('they join', ({ members }) => {
      const log = a.log | b.log;
      Object.assign(members[0], { joined: true, list, log, otherLife: b.life });
      Object.assign(members[1], { joined: true, list, log, otherLife: a.life });
    });
    return;
  }
  const write = nextWrite(state);
  if (write > 0)
    emit('write by both', (next) => {
      for (const member of next.members) member.log |= write;
      next.acknowledged |= write;
    });
  if (!owns(a) && !owns(b) && !state.order && a.list === 'both' && b.list === 'both')
    for (const to of [0, 1] as const)
      emit(`a start is sent to ${to}`, (next) => {
        next.order = { to, life: next.members[to].life };
      });
}

/** Emits the steps of rule 13: the leader appends a list without its peer, both persist it, and it commits. */
function stepsOfCleanLeave(state: State, at: 0 | 1, rules: ModelRules, emit: Emit): void {
  const other = 1 - at;
  const stays = state.members[at];
  const leaver = state.members[other] as Member;
  const open = `only${at}?` as List;
  const done = `only${at}` as List;
  if (!stays.up) return;
  if (state.linked && areTogether(state.members) && stays.list === 'both' && leaver.list === 'both') {
    if (!owns(leaver) && state.order?.to !== other)
      emit(`${at} writes the list without ${other}`, ({ members }) => {
        members[at].list = open;
      });
    return;
  }
  if (stays.list !== open) return;
  const reaches = state.linked && leaver.up;
  if (reaches && leaver.list === 'both')
    emit(`${other} has that list on disk`, ({ members }) => {
      Object.assign(members[other] as Member, { list: open, log: stays.log });
    });
  if (stays.joined && ((reaches && leaver.list === open) || !rules.bothHaveTheList))
    emit(`${at} knows that the list is committed`, ({ members }) => {
      members[at].list = done;
    });
}

function stepsOfRejoin(state: State, at: 0 | 1, emit: Emit): void {
  const sole = state.members[at];
  const other = state.members[1 - at] as Member;
  if (!isSole(sole, at) || !sole.joined || !other.up || isSole(other, 1 - at)) return;
  emit(`${at} takes ${1 - at} in again`, ({ members }) => {
    Object.assign(members[at], { list: 'both', otherLife: other.life });
    const { log, life } = sole;
    Object.assign(members[1 - at] as Member, { joined: true, list: 'both', log, otherLife: life });
  });
}

function violationOf({ members, acknowledged }: State): string | undefined {
  const [a, b] = members;
  if (a.service === 'running' && b.service === 'running') return 'S1: two active instances';
  if (isSole(a, 0) && isSole(b, 1)) return 'rule 1: two sole voters';
  for (const at of [0, 1] as const) {
    const member = members[at];
    if (member.up && member.joined && isSole(member, at) && (acknowledged & ~member.log) !== 0)
      return 'S3: the sole voter lacks an acknowledged write';
  }
  return undefined;
}

function stepsFrom(state: State, rules: ModelRules, emit: Emit): void {
  emit(state.linked ? 'the link is cut' : 'the link is repaired', (next) => {
    next.linked = !next.linked;
  });
  for (const at of [0, 1] as const) {
    stepsOfOne(state, at, rules, emit);
    stepsOfCleanLeave(state, at, rules, emit);
    if (state.linked) stepsOfRejoin(state, at, emit);
  }
  stepsOfConfirmations(state, rules, emit);
  if (state.linked && state.members[0].up && state.members[1].up) stepsTogether(state, emit);
  const { order } = state;
  if (!order) return;
  emit('the start is carried out, or refused', (next) => {
    const target = next.members[order.to] as Member;
    if (target.up && target.life === order.life) target.service = 'running';
    next.order = undefined;
  });
}

/** A hash set of positive numbers. A `Set` with millions of entries would dominate the search time. */
class SeenStates {
  readonly #slots = new Float64Array(2 ** 23);
  size = 0;

  /** Adds a key and returns true if it is new. */
  add(key: number): boolean {
    const mask = this.#slots.length - 1;
    let slot = (Math.imul(key % 2 ** 26, 0x9e3779b1) ^ Math.imul(key / 2 ** 26, 0x85ebca6b)) >>> 0;
    for (slot = (slot ^ (slot >>> 15)) & mask; this.#slots[slot] !== 0; slot = (slot + 1) & mask)
      if (this.#slots[slot] === key) return false;
    if (this.size++ > mask / 2) throw new Error('the model has more states than there is room for');
    this.#slots[slot] = key;
    return true;
  }
}

/** Searches all reachable states breadth-first until an invariant is violated. */
export function searchTwoNodeModel(rules: ModelRules = ALL_RULES): ModelResult {
  const fresh = (): Member => ({
    up: true,
    life: 1,
    joined: true,
    list: 'both',
    log: 0,
    service: 'stopped',
    otherLife: 1,
  });
  const start = pack({
    members: [fresh(), fresh()],
    linked: true,
    acknowledged: 0,
    confirmations: [],
    order: undefined,
  });
  const seen = new SeenStates();
  seen.add(start);
  const queue = [start];
  const from: number[] = [-1];
  const names: string[] = [''];
  for (let at = 0; at < queue.length; at++) {
    const key = queue[at] as number;
    const state = unpack(key);
    const violation = violationOf(state);
    if (violation) {
      const steps: string[] = [];
      for (let step = at; step > 0; step = from[step] as number) steps.unshift(names[step] as string);
      return { states: seen.size, violation, steps };
    }
    stepsFrom(state, rules, (name, change) => {
      const next = copyOf(state);
      change(next);
      const nextKey = pack(next);
      if (!seen.add(nextKey)) return;
      queue.push(nextKey);
      from.push(at);
      names.push(name);
    });
  }
  return { states: seen.size, violation: undefined, steps: [] };
}
