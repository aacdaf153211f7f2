import type { EventFields } from '@holdfast/protocol';

type Operation = EventFields['operation-ended'];

/** Operations that start an instance on a node. `DOWN` has those that stop one. */
const UP: ReadonlySet<string> = new Set(['start', 'migrate_from']);
const DOWN: ReadonlySet<string> = new Set(['stop', 'migrate_to']);

/** Summarizes the effect of operations on each resource, e.g. `web moved n1 -> n2`, `db restarted on n3`. */
export function resourceMoves(operations: readonly Operation[]): string[] {
  const done = operations.filter(({ failed }) => !failed);
  const moves = [...Map.groupBy(done, ({ resource }) => resource)].flatMap(([resource, own]) =>
    movesOf(own).map((text) => ({ resource, text })),
  );
  return [...Map.groupBy(moves, ({ text }) => text)].map(
    ([text, same]) => `${listOf(same.map(({ resource }) => resource))} ${text}`,
  );
}

function movesOf(operations: readonly Operation[]): string[] {
  const nodesOf = (wanted: ReadonlySet<string>) => [
    ...new Set(operations.filter(({ operation }) => wanted.has(operation)).map(({ node }) => node)),
  ];
  const [up, down] = [nodesOf(UP), nodesOf(DOWN)];
  const restarted = up.filter((node) => down.includes(node));
  const [started, stopped] = [
    up.filter((node) => !restarted.includes(node)),
    down.filter((node) => !restarted.includes(node)),
  ];
  const moves: string[] = [];
  if (restarted.length > 0) moves.push(`restarted on ${restarted.join(', ')}`);
  if (started.length > 0 && stopped.length > 0)
    moves.push(`moved ${stopped.join(', ')} -> ${started.join(', ')}`);
  else if (started.length > 0) moves.push(`started on ${started.join(', ')}`);
  else if (stopped.length > 0) moves.push(`stopped on ${stopped.join(', ')}`);
  const promoted = nodesOf(new Set(['promote']));
  const demoted = nodesOf(new Set(['demote'])).filter(
    (node) => !promoted.includes(node) && !stopped.includes(node),
  );
  if (promoted.length > 0) moves.push(`promoted on ${promoted.join(', ')}`);
  if (demoted.length > 0) moves.push(`demoted on ${demoted.join(', ')}`);
  return moves;
}

const MAX_LISTED = 6;

function listOf(names: readonly string[]): string {
  const more = names.length - MAX_LISTED;
  return more > 0 ? `${names.slice(0, MAX_LISTED).join(', ')} and ${more} more` : names.join(', ');
}
