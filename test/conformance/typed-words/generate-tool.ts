import { readFileSync } from 'node:fs';
import type { RandomChoices } from '../scheduler/fuzz/random.ts';
import { KNOWN } from './base-cib.ts';
import type { TypedLine } from './typed-line.ts';

type Writer = (random: RandomChoices) => string;

const resource = (random: RandomChoices): string =>
  random.pick([...KNOWN.primitives, ...KNOWN.groups, ...KNOWN.clones, 'g1', 'ca', 'nobody']);
const node = (random: RandomChoices): string => random.pick([...KNOWN.nodes, ...KNOWN.nodes, 'nowhere']);
const form = (random: RandomChoices): string => random.pick(['', '', ' --output-as=xml']);

/** Generators for Pacemaker tool commands that change the configuration, by tool and option. */
const CHANGES: Readonly<Record<string, Writer>> = {
  'crm_resource -p': (random) => {
    const section = random.pick(['', ' -m', ' --meta', ' -z']);
    const value = random.pick(['-v 5', '--parameter-value=/x', '-v "a b"', '-v ""', '']);
    const more = random.pick(['', '', ' --force', ' --recursive']);
    return `crm_resource -r ${resource(random)}${section} -p ${random.pick(['x', 'fake', 'priority'])} ${value}${more}`;
  },
  'crm_resource -d': (random) =>
    `crm_resource -r ${random.pick(['a', 'b', 'cl'])} ${random.pick(['-m -d target-role', '-d state', '-m -d interleave'])}`,
  'crm_resource -M': (random) =>
    `crm_resource ${random.pick(['-M', '--move', '-B', '--ban'])} -r ${resource(random)} -N ${node(random)}${random.pick(['', '', ' --promoted'])}`,
  'crm_resource -U': (random) => `crm_resource -U -r ${resource(random)}${random.pick(['', ' -N n1'])}`,
  'crm_attribute -v': (random) =>
    `crm_attribute ${random.pick(['-n no-quorum-policy', '-t crm_config -n x', `-N ${node(random)} -n rack`, '-N n1 -z -n cpu'])} -v ${random.pick(['5', 'stop', '"a b"'])}`,
  'crm_attribute -D': (random) =>
    `crm_attribute ${random.pick(['-n stonith-enabled', '-n nothing', '-N n1 -n rack'])} -D`,
  'crm_standby -v': (random) => `crm_standby -N ${node(random)} ${random.pick(['-v on', '-v off', '-D'])}`,
};

/** Generators for read-only Pacemaker tool commands. */
const QUERIES: Readonly<Record<string, Writer>> = {
  'crm_resource -l': (random) => `crm_resource -l${form(random)}`,
  'crm_resource -L': (random) => `crm_resource -L${form(random)}`,
  'crm_resource -W': (random) => `crm_resource -W -r ${resource(random)}${form(random)}`,
  'crm_resource -a': (random) =>
    `crm_resource ${random.pick(['-a', '--constraints'])} -r ${random.pick(['a', 'b', 'g'])}${form(random)}`,
  'crm_resource -g': (random) =>
    `crm_resource -r ${random.pick(['a', 'b', 'cl'])} ${random.pick(['-g state', '-m -g target-role', '-m -g interleave'])}${form(random)}`,
  'crm_resource -Y': () => 'crm_resource -Y',
  'crm_attribute -G': (random) =>
    `crm_attribute -n ${random.pick(['stonith-enabled', 'cluster-name', 'nothing'])} -G${random.pick(['', ' -q', ' -d 7'])}${form(random)}`,
  crmadmin: (random) => `crmadmin -N${random.pick(['', ' cluster', ' remote'])}${form(random)}`,
};

/** Commands that cover every option in each tool's help, including the forms that older scripts use. */
const FORMS = readFileSync(new URL('./tool-forms.txt', import.meta.url), 'utf8')
  .trim()
  .split('\n');

/** Returns the tool command form for a seed. Seeds from 0 enumerate all forms in order. */
export function formOfTool(seed: number): TypedLine {
  const line = FORMS[seed % FORMS.length] ?? '';
  return { kind: line.split(' ')[0] ?? '', line };
}

/** Generates a Pacemaker tool command of the kind that scripts use to query or change the configuration. */
export function generateTool(random: RandomChoices): TypedLine {
  const isQuestion = random.chance(0.4);
  const writers = isQuestion ? QUERIES : CHANGES;
  const kind = random.pick(Object.keys(writers));
  return { kind, line: writers[kind]?.(random) ?? '', ...(isQuestion ? { isQuestion } : {}) };
}
