import { parseCib } from '@holdfast/formats';
import { type DateExpression, datePosition, parseTime, ReferenceIndex, type Rule } from '@holdfast/model';
import type { Cluster } from '../cluster.ts';
import { type CommandCall, CommandFailure, EXIT, inputOf, type ToolResult } from '../command-call.ts';
import { type OptionRule, readOptions } from '../read-options.ts';
import { resultXml } from '../result-xml.ts';
import { localOffsetSeconds } from '../time-text.ts';

export const RULES: readonly OptionRule[] = [
  { names: ['check', 'c'], value: 'none' },
  { names: ['xml-text', 'X'], value: 'text' },
  { names: ['date', 'd'], value: 'text' },
  { names: ['rule', 'r'], value: 'text' },
  { names: ['output-as'], value: 'text' },
  { names: ['verbose', 'V'], value: 'none' },
];

interface Checked {
  readonly id: string;
  readonly code: number;
  readonly text: string;
}

const EFFECTS = {
  before: [EXIT.notYetInEffect, 'has not yet taken effect'],
  within: [EXIT.ok, 'is still in effect'],
  after: [EXIT.expired, 'is expired'],
} as const;

/** Implements `crm_rule --check`, which reports whether a date rule is in effect, expired or not yet due. */
export async function crmRule(call: CommandCall, cluster: Cluster): Promise<ToolResult> {
  const ids: string[] = [];
  const given = readOptions(call.args, RULES, (name, value) => {
    if (name === 'rule') ids.push(value);
  });
  if (!given.has('check')) throw new CommandFailure(EXIT.usage, 'No mode operation given');
  if (ids.length === 0) throw new CommandFailure(EXIT.usage, '--check requires use of --rule=');
  const date = given.get('date');
  const utcOffsetSeconds = localOffsetSeconds();
  const now = Math.floor(Date.now() / 1000);
  const nowSeconds = date === undefined ? now : parseTime(date, now, utcOffsetSeconds);
  if (nowSeconds === undefined) throw new CommandFailure(EXIT.data, `Invalid date specified: '${date}'`);
  const text = given.get('xml-text');
  const configuration =
    text === undefined
      ? cluster.configuration().configuration
      : readXmlText(text === '-' ? inputOf(call, text) : text);
  const { ruleById } = new ReferenceIndex(configuration);
  const checked = ids.map((id) => ({ id, ...check(ruleById(id), { nowSeconds, utcOffsetSeconds }) }));
  const code = checked.at(-1)?.code ?? EXIT.ok;
  const isEffect = ({ code: each }: Checked) => Object.values(EFFECTS).some(([known]) => known === each);
  const errors = checked
    .filter((each) => !isEffect(each))
    .map(({ id, text: why }) => `Could not determine whether rule ${id} is in effect: ${why}`);
  if (given.get('output-as') === 'xml') {
    const results = checked.map(({ id, code: rc }) => {
      return { name: 'rule-check', attributes: { 'rule-id': id, rc: String(rc) }, children: [] };
    });
    return { code, stdout: resultXml(call, results, { code, errors }), stderr: '' };
  }
  const lines = checked.filter(isEffect).map(({ id, text: effect }) => `Rule ${id} ${effect}\n`);
  return { code, stdout: lines.join(''), stderr: errors.map((each) => `${each}\n`).join('') };
}

function readXmlText(text: string) {
  try {
    return parseCib(text).configuration;
  } catch (error) {
    throw new CommandFailure(EXIT.data, `Couldn't parse input string: ${(error as Error).message}`);
  }
}

function check(
  rule: Rule | undefined,
  context: { readonly nowSeconds: number; readonly utcOffsetSeconds: number },
): Omit<Checked, 'id'> {
  if (!rule) return { code: EXIT.noSuchObject, text: 'Rule not found' };
  const [date, ...others] = datesIn(rule);
  const unable = (text: string) => ({ code: EXIT.unimplemented, text });
  if (!date) return unable('Rule does not have a date expression');
  if (others.length > 0) return unable('Rule has more than one date expression');
  const { dateSpec } = date;
  if (dateSpec && dateSpec.years === undefined)
    return unable('Rule must either not use date_spec, or use date_spec with years= but not moon=');
  const position = datePosition(date, context);
  if (position === 'unclear') return unable('Rule has an invalid date expression');
  const [code, text] = EFFECTS[position];
  return { code, text: dateSpec && position === 'within' ? 'satisfies conditions' : text };
}

function datesIn({ expressions }: Rule): DateExpression[] {
  return expressions.flatMap((each) => {
    if (each.kind === 'rule') return datesIn(each);
    return each.kind === 'date' ? [each] : [];
  });
}
