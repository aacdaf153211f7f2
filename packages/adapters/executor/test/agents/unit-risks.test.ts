import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { unitRisks } from '../../src/index.ts';

type Units = Readonly<Record<string, string>>;

const WRAPPER = 'Type=oneshot,ExecStart={ path=/bin/true ; argv[]=/bin/true }';

/** Returns the risks as `kind unit`. Each unit is given by its properties, separated by commas. */
async function risksOf(agent: string, units: Units, configured: string[] = []) {
  const shown = (name: string) => {
    const lines = (units[name] ?? 'LoadState=not-found').replaceAll(',', '\n');
    return lines.includes('ActiveState') ? lines : `ActiveState=inactive\n${lines}`;
  };
  const query = async (args: readonly string[]) =>
    args
      .slice(args.indexOf('--') + 1)
      .map(shown)
      .join('\n\n');
  const risks = await unitRisks(query, [agent, 'systemd:absent', 'ocf:acme:web'], configured);
  return risks?.map(({ kind, unit }) => `${kind} ${unit}`);
}

test('only units that start at boot are enabled', async () => {
  expect(await risksOf('service:web', { 'web.service': 'UnitFileState=enabled' })).toEqual([
    'enabled web.service',
  ]);
  expect(await risksOf('service:web', { 'web.service': 'UnitFileState=disabled' })).toEqual([]);
});

test('no answer from systemd means unknown', async () => {
  expect(await unitRisks(async () => '', ['systemd:web'], [])).toBeUndefined();
});

test('a socket, timer or path is a risk while it is enabled or active, unless it is a resource', async () => {
  const units = {
    'web.service': 'TriggeredBy=a.socket b.timer c.path d.socket,Requires=d.socket',
    'a.socket': 'UnitFileState=enabled',
    'b.timer': 'ActiveState=active',
    'c.path': 'UnitFileState=disabled',
    'd.socket': 'ActiveState=active',
  };
  const triggers = ['trigger a.socket', 'trigger b.timer'];
  expect(await risksOf('systemd:web', units)).toEqual([...triggers, 'needed-trigger d.socket']);
  expect(await risksOf('systemd:web', units, ['systemd:d.socket'])).toEqual(triggers);
});

test('a socket that starts and stops with its service is no risk', async () => {
  const units = {
    'web.service': 'ActiveState=active,TriggeredBy=web.socket,Requires=web.socket',
    'web.socket': 'ActiveState=active,PartOf=web.service',
  };
  expect(await risksOf('systemd:web', units)).toEqual([]);
});

test('an enabled wrapper starts its instance, and an enabled or triggered instance is a risk for its wrapper', async () => {
  const units = {
    'db.service': `${WRAPPER},UnitFileState=enabled,Wants=db@a.service db@b.service,ConsistsOf=db@a.service db@b.service`,
    'db@a.service': 'PartOf=db.service,UnitFileState=enabled,WantedBy=db.service multi-user.target',
    'db@b.service': 'PartOf=db.service,UnitFileState=enabled,WantedBy=db.service,TriggeredBy=db@b.socket',
    'db@b.socket': 'ActiveState=active',
  };
  expect(await risksOf('systemd:db@a', units)).toEqual(['enabled db@a.service', 'enabled db.service']);
  expect(await risksOf('systemd:db', units)).toEqual([
    'enabled db.service',
    'enabled db@a.service',
    'trigger db@b.socket',
  ]);
});

test('a unit that runs nothing is an empty wrapper only if it has a template', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-units-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const units = { 'db.service': `${WRAPPER},FragmentPath=${directory}/db.service` };
  expect(await risksOf('systemd:db', units)).toEqual([]);
  writeFileSync(join(directory, 'db@.service'), '');
  expect(await risksOf('systemd:db', units)).toEqual(['empty-wrapper db@INSTANCE']);
});

test('the parts of a wrapper inside a wrapper are risks for the outer one', async () => {
  const units = {
    'shop.target': 'Wants=db.service,ConsistsOf=db.service',
    'db.service': `${WRAPPER},Wants=db@a.service db@b.service,ConsistsOf=db@a.service db@b.service`,
    'db@a.service': 'UnitFileState=enabled,WantedBy=db.service,TriggeredBy=db.socket',
    'db@b.service': 'UnitFileState=enabled,WantedBy=db.service multi-user.target',
    'db.socket': 'UnitFileState=enabled',
  };
  expect(await risksOf('systemd:shop.target', units)).toEqual(['enabled db@b.service', 'trigger db.socket']);
});
