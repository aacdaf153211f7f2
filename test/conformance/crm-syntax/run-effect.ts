import {
  ConfigurationDraft,
  canonicalStatement,
  modifyGroup,
  parseCib,
  parseStatement,
  resourceValue,
  STATEMENT_KEYWORDS,
  statementId,
  traceOperations,
} from '@holdfast/formats';
import type { Configuration } from '@holdfast/model';
import type { CrmCase } from './cases.ts';
import { objectsOf, playSession } from './run-session.ts';

/** The `options` commands seen so far. In the recordings they precede the commands that they affect. */
const preferences: string[] = [];

/**
 * Checks that a command leaves its recorded result unchanged. The recordings contain only the CIB after each command,
 * so the test can verify only that the command writes the same values to the same place.
 */
export async function runEffect(test: CrmCase): Promise<string | undefined> {
  const line = String(test.cli);
  if (line.startsWith('options ')) preferences.push(line);
  const recorded = parseCib(test.xml ?? '').configuration;
  const draft = new ConfigurationDraft(recorded);
  const added = prepare(draft, line);
  const { configuration, refused } = await playSession([...preferences, line], {
    configuration: draft.configuration(),
  });
  if (refused.length > 0) return hadEffect(recorded, line) ? refused.join('; ') : undefined;
  const wrong = added === undefined ? undefined : checkAdded(configuration, added, line);
  if (wrong !== undefined) return wrong;
  // The end of a lifetime depends on when the command runs, so it is not compared.
  const isTimed = / P(T|\d)/.test(line);
  const inTime = (object: string): string =>
    isTimed ? object.replace(/"end":"[^"]*"/g, '"end":""') : object;
  const before = objectsOf(recorded).map(inTime);
  const after = objectsOf(configuration).map(inTime);
  const isAdded = (object: string): boolean => added !== undefined && object.includes(`"id":"${added}"`);
  const changed = after.filter((each) => !before.includes(each) && !isAdded(each));
  const lost = before.filter((each) => !after.includes(each));
  return changed.length + lost.length === 0 ? undefined : `changed ${changed[0]}\n      from ${lost[0]}`;
}

/** Returns false if the recording shows that the command had no effect in crmsh, so that Holdfast may refuse it. */
function hadEffect(recorded: Configuration, line: string): boolean {
  const [, verb = '', id = ''] = /^(?:-F )?resource (\w+) (\S+)/.exec(line) ?? [];
  const draft = new ConfigurationDraft(recorded);
  if (verb === 'promote' || verb === 'demote') {
    const role = draft.find(id) ? resourceValue(draft, id, 'meta', 'target-role') : undefined;
    return role !== undefined && /^(un)?promoted$/i.test(role);
  }
  const isPlaced = ['move', 'migrate', 'ban'].includes(verb);
  return !isPlaced || recorded.constraints.some((each) => each.id.startsWith('cli-') && each.id.includes(id));
}

/**
 * Reconstructs the configuration before a command by removing what it creates and adding what it deletes. If the
 * recording omits the command's resource, adds the resource and returns its ID.
 */
function prepare(draft: ConfigurationDraft, line: string): string | undefined {
  const [level, ...words] = line.replace(/^-F /, '').split(' ');
  const [verb = '', id = '', operation] = words;
  if (level === 'configure') {
    if (verb === 'rename' && operation !== undefined) draft.rename(operation, id);
    if (verb === 'delete')
      for (const each of words.slice(1).filter((gone) => /^\w/.test(gone) && !draft.find(gone)))
        draft.put(parseStatement(addedResource(each)));
    const [, , change, member = ''] = words;
    if (verb === 'modgroup') modifyGroup(draft, id, change === 'add' ? 'remove' : 'add', member);
    if (!STATEMENT_KEYWORDS.includes(verb)) return undefined;
    const made = statementId(parseStatement(words.join(' ')).statement);
    if (made !== undefined && draft.find(made)) draft.delete([made]);
  }
  if (verb === 'untrace') traceOperations(draft, id, operation === undefined ? {} : { operation });
  if (level !== 'resource' || id === '' || draft.find(id)) return undefined;
  draft.put(parseStatement(addedResource(id)));
  return id;
}

const addedResource = (id: string): string => `primitive ${id} ocf:pacemaker:Dummy`;

/** Checks a resource that the recording omits. Its expected definition is derived from the command. */
function checkAdded(configuration: Configuration, id: string, line: string): string | undefined {
  const meta = /^(-F )?resource maintenance /.test(line) ? ' meta maintenance=true' : '';
  const wanted = canonicalStatement(parseStatement(addedResource(id) + meta).statement);
  const actual = canonicalStatement(new ConfigurationDraft(configuration).get(id));
  return actual === wanted ? undefined : `got ${actual}\n      want ${wanted}`;
}
