import { type Configuration, type Primitive, primitivesOf, resourceIdOf } from '@holdfast/model';
import type { TransitionPreview } from '@holdfast/what-if';

const DATABASE_AGENTS = ['database', 'postgres', 'mariadb', 'mysql', 'mongodb'];

/**
 * Returns a warning if changed parameters restart a database. The policy engine decides that from what each instance
 * was started with, so the warning also covers one that an older agent has started.
 */
export async function restartWarnings(
  before: Configuration,
  after: Configuration,
  plan: () => Promise<TransitionPreview | undefined>,
): Promise<string[]> {
  const old = databaseParameters(before);
  const changed = [...databaseParameters(after)].filter(([id, text]) => old.has(id) && old.get(id) !== text);
  if (changed.length === 0) return [];
  const { steps } = (await plan()) ?? {};
  if (!steps) return changed.map(([id]) => `this change may restart ${id}`);
  const restarts = steps.filter(({ kind }) => kind === 'restart');
  const places = [...Map.groupBy(restarts, ({ subject }) => resourceIdOf(subject))].map(
    ([id, own]) =>
      `${id} on ${own
        .map(({ to }) => to)
        .sort()
        .join(', ')}`,
  );
  return places.length === 0 ? [] : [`this change restarts ${places.join('; ')}`];
}

function databaseParameters({ resources, templates }: Configuration): Map<string, string> {
  const entry = (primitive: Primitive): [string, string][] => {
    const defined = templates.find(({ id }) => id === primitive.template) ?? primitive;
    const isDatabase = defined.provider === 'holdfast' && DATABASE_AGENTS.includes(defined.type ?? '');
    return isDatabase ? [[primitive.id, JSON.stringify([primitive.params, defined.params])]] : [];
  };
  return new Map(resources.flatMap(primitivesOf).flatMap(entry));
}
