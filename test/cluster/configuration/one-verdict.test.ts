// @module-tag system

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { editConfiguration, fetchConfiguration } from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { ConfigurationDraft, parseStatements, setNodeAttribute } from '@holdfast/formats';
import {
  CATALOGUE,
  changeToJson,
  diffConfigurations,
  type ErrorCode,
  HoldfastError,
  LIMITS,
} from '@holdfast/model';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { runById } from '../../../packages/programs/cli/test/run-by-id.ts';
import {
  applyEdit,
  openConfiguration,
  previewEdit,
} from '../../../packages/programs/dashboard/src/tasks/edit-configuration.ts';
import { clientOf } from '../../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { until } from '../../harness/timing.ts';

/** A change in crmsh's syntax and in that of pcs, with the error that refuses it and a text that the answer has. */
interface Row {
  readonly crm: string;
  readonly pcs: string;
  readonly error?: ErrorCode;
  readonly says: string;
  /** The line of `crm` that has the error. */
  readonly line?: number;
}

interface Verdict {
  readonly exitCode: number;
  readonly text: string;
}

const DATA = 'ocf:holdfast:data-directory';
const STOPPED = 'meta target-role=Stopped';
const ROWS: Readonly<Record<string, Row>> = {
  'a valid resource': {
    crm: `primitive new ${DATA} params directory=/nowhere ${STOPPED}`,
    pcs: `resource create new ${DATA} directory=/nowhere --disabled`,
    says: '',
  },
  'a timeout below the recommended one': {
    crm: `primitive new ${DATA} params directory=/nowhere op start timeout=1s ${STOPPED}`,
    pcs: `resource create new ${DATA} directory=/nowhere op start timeout=1s --disabled`,
    says: 'new: the agent recommends longer timeouts',
  },
  'a mistyped parameter': {
    crm: `primitive new ${DATA} \\\n  params directory=/nowhere \\\n  directroy=/x`,
    pcs: `resource create new ${DATA} directory=/nowhere directroy=/x`,
    error: 'AGENT_REFUSES',
    says: 'new: directroy: no such parameter',
    line: 3,
  },
  'a missing parameter': {
    crm: 'primitive new ocf:holdfast:vip',
    pcs: 'resource create new ocf:holdfast:vip',
    error: 'AGENT_REFUSES',
    says: 'new: parameter ip is required',
    line: 1,
  },
  'a mistyped agent': {
    crm: 'primitive new \\\n  ocf:holdfast:vipp',
    pcs: 'resource create new ocf:holdfast:vipp',
    error: 'AGENT_REFUSES',
    says: 'agent ocf:holdfast:vipp is not installed on any node, did you mean ocf:holdfast:vip?',
    line: 2,
  },
  'a mistyped interval': {
    crm: `primitive new ${DATA} params directory=/nowhere \\\n  op monitor interval=10x`,
    pcs: `resource create new ${DATA} directory=/nowhere op monitor interval=10x`,
    error: 'CONFIG_INVALID',
    says: '"10x"',
    line: 2,
  },
  'a mistyped resource': {
    crm: '# A comment on dtaa.\nlocation near \\\n  dtaa 5: n1',
    pcs: 'constraint location add near dtaa n1 5',
    error: 'CONFIG_INVALID',
    says: 'dtaa',
    line: 3,
  },
};

let cluster: LoopbackCluster;
let socket = '';
let client: ControlClient;
let site = '';

beforeAll(async () => {
  cluster = await startLoopbackCluster();
  // A node that does not lead has to ask the leader and the other nodes.
  const member = cluster.record.members[1]!;
  [socket, client] = [member.socket, clientOf(member)];
  const text = `primitive data ${DATA} params directory=${cluster.directory}/data\nlocation home data 100: n1`;
  expect(await holdfast('configure:load', fileOf(text), '--wait')).toMatchObject({ exitCode: 0 });
  site = (await openConfiguration(client)).text;
});
afterAll(() => cluster?.close());
afterEach(() => {
  process.exitCode = 0;
});

function fileOf(text: string): string {
  const file = join(cluster.directory, 'change.crm');
  writeFileSync(file, text);
  return file;
}

async function holdfast(id: string, ...argv: string[]): Promise<Verdict> {
  const { code, out, err } = await runById(id, [...argv, '--socket', socket]);
  return { exitCode: code, text: out + err };
}

async function changeOf(edit: (draft: ConfigurationDraft) => void): Promise<unknown> {
  const { configuration } = await fetchConfiguration(client);
  const draft = new ConfigurationDraft(configuration);
  edit(draft);
  return changeToJson(diffConfigurations(configuration, draft.configuration()));
}

const loading = (text: string) => changeOf((draft) => draft.update(parseStatements(text)));

function verdictOf(answer: Promise<{ readonly warnings?: readonly string[] }>): Promise<Verdict> {
  return answer.then(
    ({ warnings = [] }) => ({ exitCode: 0, text: warnings.join('\n') }),
    (error: unknown) => {
      if (!(error instanceof HoldfastError)) throw error;
      return { exitCode: error.exitCode, text: error.message };
    },
  );
}

/** Each interface applies a row. Those that take a text put the row first, so that its lines keep their numbers. */
const INTERFACES: Readonly<Record<string, (row: Row) => Promise<Verdict>>> = {
  'the API': async ({ crm }) => verdictOf(client.change({ change: await loading(crm) })),
  'holdfast configure load': ({ crm }) => holdfast('configure:load', fileOf(crm)),
  'the command of the Ansible role': ({ crm }) =>
    holdfast('configure:apply', fileOf(`${crm}\n${site}`), '--json'),
  crm: ({ crm }) => holdfast('crm', 'configure', 'load', 'update', fileOf(crm)),
  pcs: ({ pcs }) => holdfast('pcs', ...pcs.split(' ')),
  'the dashboard': async ({ crm }) => {
    const edit = { base: (await openConfiguration(client)).base, session: 's', text: `${crm}\n${site}` };
    const applied = previewEdit(client, edit).then(async (preview) => {
      await applyEdit(client, { ...edit, digest: preview.digest });
      return preview;
    });
    return verdictOf(applied);
  },
};

describe.each(Object.entries(ROWS))('%s', (_, row) => {
  test.each(Object.entries(INTERFACES))('has the same verdict through %s', async (name, apply) => {
    const { exitCode, text } = await apply(row);
    const { changed } = await editConfiguration(
      client,
      (draft) => draft.delete(['new', 'near'].filter((id) => draft.find(id))),
      { allowDeletion: true },
    );
    expect(text.replaceAll('\\"', '"')).toContain(row.says);
    expect([changed, exitCode === 0]).toEqual([!row.error, !row.error]);
    // crm and pcs exit with 1 for every error, as the originals do.
    if (row.error && name !== 'pcs' && name !== 'crm') expect(exitCode).toBe(CATALOGUE[row.error].exitCode);
    if (row.line && name !== 'pcs' && name !== 'the API') expect(text).toContain(`line ${row.line}, column`);
  });
});

test('each of several errors has its own line', async () => {
  const text = 'primitive a ocf:holdfast:vip params ipp=192.0.2.1\n\nprimitive b ocf:holdfast:vipp';
  for (const id of ['configure:load', 'verify']) {
    const { text: printed } = await holdfast(id, fileOf(text));
    expect(printed).toMatch(/ipp: no such parameter, did you mean ip\? \([^)]*line 1, column 37\)/);
    expect(printed).toMatch(/vipp is not installed[^(]*\([^)]*line 3, column 13\)/);
  }
});

test('a change that is sent in parts is checked too, and force turns its errors into warnings', async () => {
  const many = Array.from(
    { length: 600 },
    (_, at) => `primitive r${at} ${DATA} params directory=/r${at} ${STOPPED}`,
  );
  const change = await loading([...many, 'primitive new ocf:holdfast:vip'].join('\n'));
  expect(JSON.stringify(change).length).toBeGreaterThan(128 * 1024);
  await expect(client.change({ change })).rejects.toMatchObject({
    code: 'AGENT_REFUSES',
    findings: [{ id: 'new' }],
  });
  const { warnings } = await client.change({ change, force: true, dryRun: true });
  expect(warnings).toContain('forced: new: parameter ip is required');
});

test('a value that is too long is named', async () => {
  const { text } = await holdfast(
    'configure:load',
    fileOf(`primitive new ${DATA} meta note=${'x'.repeat(LIMITS.valueLength + 1)}`),
  );
  expect(text).toMatch(/new: note is longer than \d+ characters/);
});

test('during an election, a dry run predicts the move or says that it cannot', async () => {
  const change = await changeOf((draft) => setNodeAttribute(draft, 'n1', 'standby', 'on'));
  const { leader, term } = await client.status();
  const pid = cluster.supervisor.pidOf(leader ?? '') ?? Number.NaN;
  const observer = clientOf(cluster.record.members.find(({ name }) => name !== leader)!);
  process.kill(pid, 'SIGSTOP');
  const hasElected = async () => (await observer.status()).term > term;
  await until('an election', 20_000, hasElected).finally(() => process.kill(pid, 'SIGCONT'));
  const verdicts: string[] = [];
  await until('a prediction', 30_000, async () => {
    const answer = await observer.change({ change, dryRun: true }).catch(() => undefined);
    if (answer)
      verdicts.push(answer.unreported ? 'unknown' : `${answer.plan?.steps.map(({ subject }) => subject)}`);
    return answer?.plan !== undefined;
  });
  expect(verdicts.filter((each) => each !== 'unknown')).toEqual([expect.stringContaining('data')]);
});
