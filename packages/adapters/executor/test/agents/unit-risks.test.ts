import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { unitRisks } from '../../src/index.ts';

type Units = Readonly<Record<string, string>>;

const WRAPPER = 'Type=oneshot,ExecStart={ path=/bin/true ; argv[]=/bin/true }';

/** Returns the risks as `kind unit`. Each unit is given by its properties, separated by commas. */
async function risksOf(agent: string, units: Units) {
  const shown = (name: string) => {
    const lines = (units[name] ?? 'LoadState=not-found').replaceAll(',', '\n');
    return lines.includes('ActiveState') ? lines : `ActiveState=inactive\n${lines}`;
  };
  const query = async (args: readonly string[]) =>
    args
      .slice(args.indexOf('--') + 1)
      .map(shown)
      .join('\n\n');
  const risks = await unitRisks(query, [agent, 'systemd:absent', 'ocf:acme:web']);
  return risks?.map(({ kind, unit }) => `${kind} ${unit}`);
}

test('an enabled unit is no risk, because it has a guard', async () => {
  expect(await risksOf('systemd:web', { 'web.service': 'UnitFileState=enabled' })).toEqual([]);
});

test('no answer from systemd means unknown', async () => {
  expect(await unitRisks(async () => '', ['systemd:web'])).toBeUndefined();
});

test('a unit that runs nothing is an empty wrapper only if it has a template', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-units-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const units = { 'db.service': `${WRAPPER},FragmentPath=${directory}/db.service` };
  expect(await risksOf('systemd:db', units)).toEqual([]);
  writeFileSync(join(directory, 'db@.service'), '');
  expect(await risksOf('systemd:db', units)).toEqual(['empty-wrapper db@INSTANCE']);
});
