import type { WitnessResponse } from '@holdfast/cluster-state';
import type { WitnessObject } from '@holdfast/consensus';
import type { WitnessRequest } from '../io.ts';

/**
 * The requests to an object store by which two voters break a tie (rule 19). The daemon sends them over HTTP, the
 * simulator to its own store.
 *
 * A tie is decided by three objects. The *claim* `NAME` is created with `If-None-Match: *`, and picks the one node that
 * goes on to the next step. Each voter also has a *marker* `NAME.VOTER`, which the leader creates as "open" before the
 * voter list names the object. A node wins if it sets its own marker to "claimed" and then reads the other one as
 * "open". Two nodes cannot both see that, even if the conditional create is not atomic, and a deleted marker is not
 * "open". `test/simulation/witness-object-model.ts` searches every interleaving of these steps.
 */
export type WitnessExchange = Generator<readonly StoreRequest[], WitnessResponse, readonly StoreReply[]>;

/** `create` is a PUT that the store must refuse if the object exists. The requests of one step are sent concurrently. */
export type StoreRequest =
  | { readonly method: 'get' | 'delete'; readonly name: string }
  | { readonly method: 'create' | 'put'; readonly name: string; readonly body: string };

/** A request that `failed` may or may not have taken effect, and may still do so later. */
export type StoreReply =
  | { readonly status: 'done'; readonly body?: string }
  | { readonly status: 'missing' | 'exists' }
  | { readonly status: 'failed'; readonly problem: string };

/** The node that sends the requests. */
export interface WitnessClient {
  readonly self: string;
  /** Timestamp written into the objects, for human readers only. */
  readonly at: string;
  /** A unique string, used to name the temporary objects of an object store test. */
  readonly nonce: string;
}

/** Size of the object store test: rounds, and concurrent creates per round. A non-atomic store fails the first race. */
const STORE_TEST = { rounds: 4, creates: 8 };
const OPEN = JSON.stringify({ state: 'open' });

type Step<Result> = Generator<readonly StoreRequest[], Result, readonly StoreReply[]>;

class StoreProblem extends Error {}

/** Runs the request sequence for one witness object action. Store errors are returned, never thrown. */
export function* witnessExchange(
  { action, object }: Pick<WitnessRequest, 'action' | 'object'>,
  client: WitnessClient,
): WitnessExchange {
  try {
    return yield* { create: claim, look, keep, prepare, try: testStore }[action](object, client);
  } catch (error) {
    if (error instanceof StoreProblem) return { problem: error.message };
    throw error;
  }
}

function* prepare(object: WitnessObject): WitnessExchange {
  const { voters = [] } = object;
  yield* send(voters.map((voter) => ({ method: 'create', name: markerOf(object, voter), body: OPEN })));
  return {};
}

function* claim(object: WitnessObject, client: WitnessClient): WitnessExchange {
  const { name, voters } = object;
  const body = claimOf(client);
  yield* send([{ method: 'create', name, body }]);
  const [stored] = yield* read([name]);
  if (stored === undefined)
    return { problem: 'the object store did not return the object that was just created' };
  const owner = ownerIn(stored, name);
  if (owner !== client.self) return { owner };
  const other = voters?.find((voter) => voter !== client.self);
  if (other === undefined) {
    // An object without markers depends on the conditional create alone. Check that a second one fails.
    const [again] = yield* send([{ method: 'create', name, body }]);
    return again?.status === 'exists' ? { owner } : { problem: IGNORES_CONDITION };
  }
  yield* send([{ method: 'put', name: markerOf(object, client.self), body }]);
  const [marker] = yield* read([markerOf(object, other)]);
  if (marker === undefined)
    return {
      problem: `the tiebreaker object was deleted from the object store, so ${other} may already have won the tie`,
      vanished: true,
    };
  return { owner: marker === OPEN ? owner : other };
}

function* look(object: WitnessObject): WitnessExchange {
  const { name, voters = [] } = object;
  const [stored, ...markers] = yield* read([name, ...voters.map((voter) => markerOf(object, voter))]);
  const claimed = stored ?? markers.find((marker) => marker !== undefined && marker !== OPEN);
  if (claimed !== undefined) return { owner: ownerIn(claimed, name) };
  return markers.includes(undefined) ? { vanished: true } : {};
}

/** Rewrites the winner's claim and marker if the object store has lost them or was restored from a backup. */
function* keep(object: WitnessObject, client: WitnessClient): WitnessExchange {
  const names = [object.name, ...(object.voters ? [markerOf(object, client.self)] : [])];
  const stored = yield* read(names);
  if (stored.every((body) => body !== undefined && body !== OPEN)) return { owner: client.self };
  yield* send(names.map((name) => ({ method: 'put', name, body: claimOf(client) })));
  return { owner: client.self, vanished: true };
}

const IGNORES_CONDITION = 'the object store ignores If-None-Match and overwrites existing objects';

/** Tests, with temporary objects, that the object store gives the guarantees needed to break a tie. */
function* testStore({ name }: WitnessObject, { nonce }: WitnessClient): WitnessExchange {
  const names = Array.from({ length: STORE_TEST.rounds }, (_, round) => `${name}-${nonce}-${round}`);
  const [first = name] = names;
  const deletion = names.map((each) => ({ method: 'delete', name: each }) as const);
  try {
    yield* send([{ method: 'create', name: first, body: OPEN }]);
    const [again] = yield* send([{ method: 'create', name: first, body: OPEN }]);
    if (again?.status !== 'exists') return { problem: IGNORES_CONDITION, unsafe: true };
    for (const each of names.slice(1)) {
      if (yield* hasOneWinner(each)) continue;
      const problem = 'conditional PUT is not atomic: several concurrent creates of one object succeeded';
      return { problem, unsafe: true };
    }
    yield* send([{ method: 'put', name: first, body: `"${nonce}"` }]);
    const [stored] = yield* read([first]);
    return stored === `"${nonce}"` ? {} : { problem: 'a read does not return the last write', unsafe: true };
  } finally {
    yield deletion;
  }
}

/** Returns true if at most one concurrent create succeeds. Losers get 412 or a retryable conflict. */
function* hasOneWinner(name: string): Step<boolean> {
  const replies = yield Array.from({ length: STORE_TEST.creates }, (_, at) => ({
    method: 'create',
    name,
    body: `${at}`,
  }));
  if (replies.every(({ status }) => status === 'failed')) throwOnFailure(replies);
  return replies.filter(({ status }) => status === 'done').length <= 1;
}

function* send(requests: readonly StoreRequest[]): Step<readonly StoreReply[]> {
  const replies = yield requests;
  throwOnFailure(replies);
  return replies;
}

function* read(names: readonly string[]): Step<(string | undefined)[]> {
  const replies = yield* send(names.map((name) => ({ method: 'get', name })));
  return replies.map((reply) => (reply.status === 'done' ? (reply.body ?? '') : undefined));
}

function throwOnFailure(replies: readonly StoreReply[]): void {
  for (const reply of replies) if (reply.status === 'failed') throw new StoreProblem(reply.problem);
}

function markerOf({ name }: WitnessObject, voter: string): string {
  return `${name}.${voter}`;
}

function claimOf({ self, at }: WitnessClient): string {
  return JSON.stringify({ member: self, at });
}

function ownerIn(body: string, name: string): string {
  const [, member] = /^\{"member":"([^"]+)"/.exec(body) ?? [];
  if (member === undefined) throw new StoreProblem(`object ${name} was not written by this cluster`);
  return member;
}
