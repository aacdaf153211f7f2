import type { ConfigurationDraft } from '@holdfast/formats';
import { type Configuration, primitivesOf } from '@holdfast/model';
import type { SeededRandom } from '../world/random.ts';
import { serviceOf } from '../world/service-name.ts';
import { spellPrimitive } from './spelling.ts';

/**
 * Rewrites a renamed primitive in another spelling, sometimes with a new value of a parameter that does not identify
 * its service. Its meta attributes keep their values.
 */
export function redefine(
  draft: ConfigurationDraft,
  id: string,
  plain: Configuration,
  random: SeededRandom,
): void {
  const { resources, templates } = draft.configuration();
  const present = resources.flatMap(primitivesOf).find((each) => each.id === id)!;
  const designed = plain.resources.flatMap(primitivesOf).find((each) => each.id === serviceOf(id))!;
  const level = { rules: [], pairs: random.chance(0.5) ? [{ name: 'level', value: id }] : [] };
  const spelled = spellPrimitive({ ...designed, id, params: [...designed.params, level] }, random);
  const inherited = templates.find((each) => each.id === present.template)?.meta ?? [];
  const references = inherited.map((block) => ({ idRef: block.idRef ?? block.id!, rules: [], pairs: [] }));
  for (const template of spelled.templates) draft.replace({ kind: 'template', template });
  draft.replace({
    kind: 'primitive',
    primitive: { ...spelled.primitive, meta: [...references, ...present.meta] },
  });
}
