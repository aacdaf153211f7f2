import { ControlClient } from '@holdfast/client';
import { readConfiguration } from '@holdfast/formats';
import {
  changeFromJson,
  HoldfastError,
  revisionedConfiguration,
  revisionedConfigurationToJson,
} from '@holdfast/model';
import { describe, expect, it } from 'vitest';
import type { Permission } from '../../../../compat/access/src/access-rules.ts';
import { evaluateAccess } from '../../../../compat/access/src/evaluate-access.ts';
import { EditSessions } from '../../src/server/edit-sessions.ts';
import { applyEdit, openConfiguration, previewEdit } from '../../src/tasks/edit-configuration.ts';
import { sampleStatus } from '../sample-status.ts';

const configuration = readConfiguration(`
primitive power stonith:fence_x meta provides=power params ip=bmc1 password=first-secret
primitive app Dummy params command="run --token second-secret --fast" environment="MODE=seventh-secret"
primitive news Dummy params command="echo ********2026 --token fifth-secret"
alert chat webhook to "https://hooks.example/third-secret" to "https://hooks.example/fourth-secret"
property no-quorum-policy=stop db_REPL_INFO=n1
`);

/** Opens an editor on a daemon that records the committed changes. */
async function open(permissions?: readonly Permission[]) {
  const commits: string[] = [];
  const answer = async (route: string, body: unknown) => {
    const user = permissions && { user: 'bob', permissions };
    if (route === 'GET /v1/configuration') {
      const query = { kind: 'configuration', counter: 1, revisions: [] } as const;
      const verdict = user && evaluateAccess(configuration, user, query);
      if (verdict?.kind === 'answer') return JSON.parse(verdict.value as string);
      return revisionedConfigurationToJson(revisionedConfiguration(configuration, 1));
    }
    let committed = body;
    if (route.endsWith('/status')) return sampleStatus();
    if (route.endsWith('/agents')) return { node: 'n1', missing: [], descriptions: [] };
    if (user) {
      const { operations } = changeFromJson((body as { change: unknown }).change);
      const verdict = evaluateAccess(configuration, user, { kind: 'change', operations });
      if (verdict.kind === 'refused')
        throw new HoldfastError('ACCESS_DENIED', { user: 'bob', problem: verdict.problem });
      committed = verdict;
    }
    if ((body as { dryRun?: boolean }).dryRun) return { warnings: [], plan: { steps: [] } };
    commits.push(JSON.stringify(committed));
    return null;
  };
  const client = new ControlClient({ answer });
  const { base, text } = await openConfiguration(client);
  const preview = (edited: string) => previewEdit(client, { base, session: 's', text: edited });
  const apply = async (edited: string, previewed = edited) =>
    applyEdit(client, { base, session: 's', text: edited, digest: (await preview(previewed)).digest });
  return { text, commits, preview, apply };
}

describe('an edit of the configuration', () => {
  it('shows neither secrets nor runtime records, and changes nothing if the text is unchanged', async () => {
    const { text, preview } = await open();
    expect(text).not.toMatch(/-secret|REPL_INFO/);
    expect(await preview(text)).toMatchObject({ changed: false, difference: [] });
  });

  it('keeps the secrets and records of the objects that it changes', async () => {
    const { text, commits, preview, apply } = await open();
    const edited = text
      .replace('bmc1', 'bmc2')
      .replace('policy=stop', 'policy=freeze')
      .replace(/to \S+hooks\S+/, '');
    expect(JSON.stringify(await preview(edited))).not.toContain('-secret');
    expect(commits).toEqual([]);
    await apply(edited);
    for (const kept of ['bmc2', 'first-secret', 'fourth-secret', 'db_REPL_INFO'])
      expect(commits[0]).toContain(kept);
    expect(commits[0]).not.toMatch(/third-secret|\*{6}/);
  });

  it('takes asterisks for text, unless they stand in the place of a secret', async () => {
    const { text, commits, apply } = await open();
    await apply(text.replace(/(?<=echo )[^"]+/, '********2026 --token sixth-secret'));
    expect(commits[0]).toContain('echo ********2026 --token sixth-secret');
  });

  it('keeps the hidden parts of a value whose other parts change', async () => {
    const { text, commits, apply } = await open();
    await apply(text.replace(/run (\*+\d+)/, 'walk $1 --slow').replace('MODE=', 'PORT=80 STAGE='));
    for (const kept of ['walk --token second-secret --fast --slow', 'PORT=80 STAGE=seventh-secret'])
      expect(commits[0]).toContain(kept);
  });

  it.each([
    ['hooks.example/', ''],
    ['password=', 'login='],
  ])('refuses a placeholder after %s became %s', async (from, to) => {
    const { text, preview } = await open();
    await expect(preview(text.replace(from, to))).rejects.toMatchObject({
      code: 'CONFIG_INVALID',
      position: { line: expect.any(Number) },
    });
  });

  const READ: Permission = { id: 'r', kind: 'read', xpath: '/cib' };
  const WRITE_IP: Permission = { id: 'w', kind: 'write', xpath: "//nvpair[@name='ip']" };

  it.each([[[READ]], [[READ, WRITE_IP]]])(
    'does not tell %j whether a guess is right',
    async (permissions) => {
      const { text, preview } = await open(permissions);
      const guesses: [string, (guess: string) => string][] = [
        ['first-secret', (guess) => text.replace(/password=\S+/, `password=${guess}`)],
        ['second-secret', (guess) => text.replace(/run \*+\d+/, `run --token ${guess} --fast`)],
        ['third-secret', (guess) => text.replace(/example\/\*+\d/, `example/${guess}`)],
        ['first-secret', (guess) => `${text}group g ${guess}`],
      ];
      for (const [right, edit] of guesses) {
        const answer = (guess: string) =>
          preview(edit(guess)).then(JSON.stringify, ({ message }) => message.replaceAll(guess, 'GUESS'));
        expect(await answer(right)).toBe(await answer(right.replace('secret', 'wrongs')));
      }
    },
  );

  it('lets a user change what is next to a secret, and an operator replace the secret', async () => {
    const limited = await open([READ, WRITE_IP]);
    await limited.apply(limited.text.replace('bmc1', 'bmc2'));
    expect(limited.commits[0]).toContain('first-secret');
    const { text, commits, apply } = await open();
    await apply(text.replace(/password=\S+/, 'password=new-one'));
    expect(commits).toEqual([expect.stringContaining('"new-one"')]);
  });

  it('applies only the text that was previewed', async () => {
    const { text, commits, apply } = await open();
    await expect(apply(text.replace('bmc1', 'bmc3'), text.replace('bmc1', 'bmc2'))).rejects.toThrow(
      'differ from the preview',
    );
    expect(commits).toEqual([]);
  });

  it('belongs to the user who opened it, and keeps its base on the server', async () => {
    const sessions = new EditSessions({ run: async () => ({ base: 'base', text: 'text' }) as never });
    const opened = await sessions.open({ socketPath: '', token: 'ann' }, {});
    expect(Object.keys(opened)).toEqual(['session', 'text']);
    await sessions.preview({ socketPath: '', token: 'ann' }, opened);
    expect(() => sessions.preview({ socketPath: '', token: 'bob' }, opened)).toThrow('expired');
  });
});
