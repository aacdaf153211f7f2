import { type StoreReply, type StoreRequest, witnessExchange } from '@holdfast/node';

/**
 * A model of every interleaving of two nodes that claim one witness object (rule 19). The nodes run the real protocol,
 * and the model supplies the object store. Any request may be lost, or take effect at any time after its sender has
 * given up or crashed. Each node retries once.
 *
 * The tests of `consensus` check that one winner per object is sufficient across changes of the voter list.
 */
export interface WitnessModel {
  /** If false, the witness object has no markers, as at feature level 6. */
  readonly markers: boolean;
  /** If false, a create checks its condition first and writes at any later time. */
  readonly atomic: boolean;
  /** If true, any object may be deleted at any time. */
  readonly deletes: boolean;
  /** If true, the object store may be rolled back to its state before the tie. */
  readonly restores: boolean;
}

export interface WitnessModelResult {
  readonly states: number;
  /** The nodes that can win in some run. */
  readonly winners: readonly string[];
  /** The shortest path to two winners, or undefined if there is none. */
  readonly splitBrain: readonly string[] | undefined;
}

type Write = Extract<StoreRequest, { body: string }>;

interface Claimant {
  readonly attempt: number;
  /** The replies so far in this attempt, which determine the state of the protocol. */
  readonly replies: readonly StoreReply[];
  /** True if the current create has passed its condition check but has not written yet. */
  readonly checked: boolean;
  readonly won: boolean;
}

interface State {
  readonly objects: Readonly<Record<string, string>>;
  readonly nodes: readonly Claimant[];
  /** Writes whose senders have given up. */
  readonly late: readonly Write[];
}

type Emit = (step: string, next: State) => void;

const NODES = ['n1', 'n2'];
const ATTEMPTS = 2;

export function searchWitnessModel(model: WitnessModel): WitnessModelResult {
  const object = { store: '', name: 'tie', ...(model.markers ? { voters: NODES } : {}) };
  const prepared = witnessExchange({ action: 'prepare', object }, { self: '', at: '', nonce: '' }).next([]);
  const objects = Object.fromEntries((prepared.value as Write[]).map(({ name, body }) => [name, body]));
  const nodes = NODES.map(() => ({ attempt: 0, replies: [], checked: false, won: false }));
  const queue: { state: State; step: string; from: number }[] = [
    { state: { objects, nodes, late: [] }, step: '', from: -1 },
  ];
  const seen = new Set<string>();
  const winners = new Set<string>();
  for (const [at, { state }] of queue.entries()) {
    for (const [index, { won }] of state.nodes.entries()) if (won) winners.add(NODES[index] ?? '');
    if (state.nodes.every(({ won }) => won)) {
      const splitBrain: string[] = [];
      for (let each = queue[at]; each && each.from >= 0; each = queue[each.from])
        splitBrain.unshift(each.step);
      return { states: seen.size, winners: [...winners].sort(), splitBrain };
    }
    const emit: Emit = (step, next) => {
      const key = keyOf(next);
      if (seen.has(key)) return;
      seen.add(key);
      queue.push({ state: next, step, from: at });
    };
    for (const index of NODES.keys()) stepsOfNode(state, index, { model, object }, emit);
    stepsOfStore(state, model, emit);
    if (model.restores) emit('the store is restored', { ...state, objects });
  }
  return { states: seen.size, winners: [...winners].sort(), splitBrain: undefined };
}

function keyOf({ objects, nodes, late }: State): string {
  return JSON.stringify([
    Object.entries(objects).sort(),
    nodes,
    late.map((each) => JSON.stringify(each)).sort(),
  ]);
}

function stepsOfNode(
  state: State,
  index: number,
  { model, object }: { model: WitnessModel; object: { store: string; name: string } },
  emit: Emit,
): void {
  const node = state.nodes[index] as Claimant;
  const self = NODES[index] ?? '';
  if (node.won || node.attempt === ATTEMPTS) return;
  const exchange = witnessExchange({ action: 'create', object }, { self, at: '', nonce: '' });
  let step = exchange.next([]);
  for (const reply of node.replies) step = exchange.next([reply]);
  const move = (text: string, changes: Partial<Claimant>, store: Partial<State> = {}) =>
    emit(`${self} ${text}`, {
      ...state,
      ...store,
      nodes: state.nodes.map((each) => (each === node ? { ...node, checked: false, ...changes } : each)),
    });
  const again = { attempt: node.attempt + 1, replies: [] };
  if (step.done) {
    if (step.value.owner === self) move('wins', { attempt: 0, replies: [], won: true });
    else move('does not win', again);
    return;
  }
  const [request, ...more] = step.value;
  if (request === undefined || more.length > 0) throw new Error('a claim sends one request at a time');
  const answered = (reply: StoreReply) => ({ replies: [...node.replies, reply] });
  const stored = state.objects[request.name];
  if (!('body' in request)) {
    move(
      `reads ${request.name}`,
      answered(stored === undefined ? { status: 'missing' } : { status: 'done', body: stored }),
    );
    move('gives up', again);
    return;
  }
  const write: Write = node.checked ? { ...request, method: 'put' } : request;
  move(`gives up on ${write.name}`, again, { late: [...state.late, write] });
  if (write.method === 'create' && stored !== undefined)
    move(`finds ${write.name}`, answered({ status: 'exists' }));
  else if (write.method === 'create' && !model.atomic) move(`finds no ${write.name}`, { checked: true });
  else
    move(`writes ${write.name}`, answered({ status: 'done' }), {
      objects: { ...state.objects, [write.name]: write.body },
    });
}

function stepsOfStore(state: State, model: WitnessModel, emit: Emit): void {
  for (const [index, write] of state.late.entries()) {
    const late = state.late.filter((_, at) => at !== index);
    const { method, name, body } = write;
    emit(`a late write of ${name} is lost`, { ...state, late });
    if (method === 'create' && state.objects[name] !== undefined) continue;
    if (method === 'create' && !model.atomic)
      emit(`a late create finds no ${name}`, { ...state, late: [...late, { ...write, method: 'put' }] });
    else emit(`a late write sets ${name}`, { ...state, late, objects: { ...state.objects, [name]: body } });
  }
  if (!model.deletes) return;
  for (const name of Object.keys(state.objects)) {
    const { [name]: _, ...objects } = state.objects;
    emit(`${name} is deleted`, { ...state, objects });
  }
}
