// @module-tag system

/** Tests parameter validation against the metadata of every agent that Debian installs. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type AgentMetadata,
  type AgentParameter,
  ConfigurationDraft,
  checkAgents,
  type KnownAgents,
  knownAgents,
  parseStatements,
} from '@holdfast/formats';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createHostExecutor } from '../../src/index.ts';

const AGENTS = '/usr/lib/ocf/resource.d/heartbeat';
/** The ocft test configurations that ship with the agents. Their parameters are known to work. */
const CASES = '/usr/share/resource-agents/ocft/configs';
const isInstalled = existsSync(AGENTS) && existsSync(CASES);
if (!isInstalled) console.log('skipped, as there is no resource-agents of Debian: their examples');

const executor = createHostExecutor({ logger: { log: () => undefined }, systemctl: null });
let known: KnownAgents;

/** Returns the validation errors for the statements. */
function refused(statements: readonly string[]): string[] {
  const draft = new ConfigurationDraft();
  for (const each of parseStatements(statements.join('\n'))) draft.put(each);
  const findings = checkAgents(draft.configuration(), known);
  return findings.filter(({ level }) => level === 'error').map(({ problem }) => problem);
}

/** Returns a sample value like those in the examples of the agents' manual pages. */
function exampleValue({ type, default: standard, options }: AgentParameter): string {
  return standard || (type === 'integer' ? '7' : type === 'boolean' ? 'true' : (options[0] ?? 'string'));
}

function example(id: string, agent: string, { parameters, actions }: AgentMetadata): string {
  const required = parameters.filter((each) => each.required);
  const params = required.map((each) => `${each.name}="${exampleValue(each).replace(/["\\]/g, '')}"`);
  const names = [...new Set(actions.map(({ name }) => name))];
  const operations = names.filter((name) => !/^(meta-data|validate-all|usage|methods)$/.test(name));
  const text = params.length > 0 ? ` params ${params.join(' ')}` : '';
  return `primitive ${id} ${agent}${text} ${operations.map((name) => `op ${name} timeout=60s`).join(' ')}`;
}

describe.skipIf(!isInstalled)('valid configurations of all installed agents are accepted', () => {
  beforeAll(async () => {
    await executor.agentRunner.start(() => undefined);
    // booth's sample agent geostore has no name in its metadata.
    const names = executor.locator
      .listOcf()
      .filter((name) => name !== 'booth:geostore')
      .map((name) => `ocf:${name}`);
    known = knownAgents(await executor.descriptions.describe(names));
  });
  afterAll(() => executor.agentRunner.stop());

  test('every agent has parsable metadata, and an example built from it passes', () => {
    const unread = [...known].filter(([, agent]) => agent === undefined);
    expect(unread.map(([name]) => name)).toEqual([]);
    const examples = [...known].flatMap(([name, agent], at) =>
      agent ? [example(`r${at}`, name, agent.metadata)] : [],
    );
    expect(examples.length).toBeGreaterThan(140);
    expect(refused(examples)).toEqual([]);
  });

  test('the ocft configurations that ship with the agents pass', () => {
    const statements = readdirSync(CASES).flatMap((file, at) => {
      const text = readFileSync(join(CASES, file), 'utf8');
      const agent = /^\s*Agent (\S+)/m.exec(text)?.[1] ?? '';
      if (!known.has(`ocf:heartbeat:${agent}`)) return [];
      const given = text.matchAll(/Env OCF_RESKEY_(?!CRM_meta)(\w+)=(\S+)/g);
      const params = new Map(
        [...given].map(([, name, value]) => [name, value?.replace(/["\\]/g, '') || 'x']),
      );
      const pairs = [...params].map(([name, value]) => `${name}="${value}"`);
      return [`primitive c${at} ocf:heartbeat:${agent} params ${pairs.join(' ')}`];
    });
    expect(statements.length).toBeGreaterThan(20);
    expect(refused(statements)).toEqual([]);
  });
});
