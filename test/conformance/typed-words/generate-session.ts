import type { RandomChoices } from '../scheduler/fuzz/random.ts';
import { generateEdit, generateQuery } from './generate-edit.ts';
import { generateStatement, STATEMENT_KINDS } from './generate-statement.ts';
import type { TypedLine } from './typed-line.ts';

/** The files placed in the shell's working directory for `load` commands. */
export const FILES: Readonly<Record<string, string>> = {
  'more.crm': `# of another cluster
primitive m1 Dummy \\
\tparams fake=1 \\
\top monitor interval=10s timeout=20s
primitive a ocf:pacemaker:Stateful meta target-role=Stopped
group gm m1
location lm gm 10: n2
property maintenance-mode=true
`,
  'wrong.crm': 'primitive m2 Dummy\nprimitive m3\n',
  'more.xml': `<cib><configuration><crm_config/><nodes/><resources>
<primitive id="m4" class="ocf" provider="heartbeat" type="Dummy"/></resources>
<constraints><rsc_location id="lx" rsc="m4" node="n1" score="5"/></constraints></configuration><status/></cib>
`,
};

const WHOLE = [
  'commit',
  'commit',
  'commit force',
  'refresh',
  'verify',
  'save own.crm',
  'save part.crm a',
  'save xml own.xml',
  'load update own.crm',
  'load replace own.crm',
  'load xml replace own.xml',
  ...['update', 'replace', 'push', 'merge'].map((method) => `load ${method} more.crm`),
  ...['update', 'replace', 'push'].map((method) => `load xml ${method} more.xml`),
  'load update wrong.crm',
  'load update nowhere.crm',
  'load more.crm',
  'schema',
  '# a remark',
];

/** Generates one line of a `configure` session: a statement, edit, query, file command or commit. */
export function generateInSession(random: RandomChoices, index: number): TypedLine {
  const choice = random.integer(1, 20);
  if (choice <= 9) {
    const kind = random.pick(STATEMENT_KINDS);
    return { kind: 'statement', line: generateStatement(random, kind, `s${index}`) };
  }
  if (choice <= 13) return { ...generateEdit(random), kind: 'edit' };
  if (choice <= 17) return { ...generateQuery(random), kind: 'question' };
  const line = random.pick(WHOLE);
  return { kind: line.startsWith('load') || line.startsWith('save') ? 'file' : 'whole', line };
}
