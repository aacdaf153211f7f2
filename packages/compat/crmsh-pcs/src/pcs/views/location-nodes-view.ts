import type { XmlElement } from '@holdfast/formats';
import { locationText, ruledLines } from './constraint-view.ts';
import { indented, sectionOf, titled, type ViewOptions } from './view-formatting.ts';

/** Formats `constraint location config nodes [NODE...]`: constraints by node, then those with rules. */
export function locationsByNode(
  configuration: XmlElement,
  wanted: readonly string[],
  options: ViewOptions,
): string[] {
  const all = sectionOf(configuration, 'constraints').filter(({ name }) => name === 'rsc_location');
  const named = new Set(all.flatMap(({ attributes: { node } }) => (node === undefined ? [] : [node])));
  const nodes = [...named].filter((node) => wanted.length === 0 || wanted.includes(node)).sort();
  const places = nodes.flatMap((node) => {
    const own = all.filter(({ attributes }) => attributes.node === node);
    const lines = (isWanted: boolean): string[] =>
      own
        .filter(({ attributes: { score = '0' } }) => isWanted !== score.startsWith('-'))
        .map((each) => locationText(titleOf(each), each, options));
    return titled(`Node: ${node}`, [
      ...titled('Allowed to run:', lines(true)),
      ...titled('Not allowed to run:', lines(false)),
    ]);
  });
  const ruled = all
    .toSorted((a, b) => (titleOf(a) < titleOf(b) ? -1 : 1))
    .flatMap((each) => titled(titleOf(each), ruledLines(each, options)));
  return ['Location Constraints:', ...indented([...places, ...ruled])];
}

function titleOf({ attributes: { rsc, 'rsc-pattern': pattern } }: XmlElement): string {
  return pattern === undefined ? `Resource: ${rsc}` : `Resource pattern: ${pattern}`;
}
