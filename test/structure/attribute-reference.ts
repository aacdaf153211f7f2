import { OPERATION_META, RESOURCE_META } from '@holdfast/model';
import {
  type AttributeDescription,
  type AttributeDescriptions,
  CLONE_META,
  FAILURE_META,
  FENCING_META,
  GROUP_META,
  OPERATION_ATTRIBUTES,
  PLACEMENT_META,
  SET_DESCRIPTIONS,
  STATE_META,
} from '../../packages/shared/model/src/validate/attribute-descriptions.ts';
import { SET_ATTRIBUTES } from '../../packages/shared/model/src/validate/check-constraint.ts';
import type { NameTable } from '../../packages/shared/model/src/validate/known-names.ts';

/** The generated parts of the configuration reference, by the name in their marker. */
export const SECTIONS: Readonly<Record<string, readonly [NameTable, AttributeDescriptions]>> = {
  state: [RESOURCE_META, STATE_META],
  placement: [RESOURCE_META, PLACEMENT_META],
  failures: [RESOURCE_META, FAILURE_META],
  fencing: [RESOURCE_META, FENCING_META],
  groups: [RESOURCE_META, GROUP_META],
  clones: [RESOURCE_META, CLONE_META],
  operations: [OPERATION_META, OPERATION_ATTRIBUTES],
  sets: [SET_ATTRIBUTES, SET_DESCRIPTIONS],
};

const GENERATED = /^(<!-- Generated from attribute-descriptions\.ts: (\w+) -->\n).*?^(<!-- End -->)$/gms;

/** Returns a page with the text between each pair of markers generated again. */
export function withAttributes(page: string): string {
  return page.replace(GENERATED, (_, begin, name, end) => `${begin}\n${sectionText(name)}\n\n${end}`);
}

function sectionText(section: string): string {
  const [types, descriptions] = SECTIONS[section] ?? [];
  if (!types || !descriptions) throw new Error(`there is no section ${section}`);
  const entries = Object.entries(descriptions).map(([name, each]) => ({
    name,
    values: valuesText(types.get(name)),
    ...each,
  }));
  const rows = entries.map(
    ({ name, values, byDefault }) => `| [\`${name}\`](#${name}) | ${values} | ${byDefault} |`,
  );
  const table = ['| Attribute | Values | Default |', '|---|---|---|', ...rows].join('\n');
  return [table, ...entries.map(entryText)].join('\n\n');
}

function entryText({
  name,
  meaning,
  byDefault,
  oldName,
  example,
}: AttributeDescription & { name: string }): string {
  const old = oldName ? ` Old name: \`${oldName}\`.` : '';
  return `### ${name}\n\n${meaning}\n\nDefault: ${byDefault}.${old}\n\n\`\`\`crm\n${example}\n\`\`\``;
}

function valuesText(type: string | readonly string[] = ''): string {
  if (typeof type === 'string') return type;
  const values = type.map((each) => `\`${each}\``);
  return `${values.slice(0, -1).join(', ')} or ${values.at(-1)}`;
}
