import { ConfigurationDraft, setNodeAttribute } from '@holdfast/formats';
import {
  bootCluster,
  CrmCluster,
  FENCING,
  fenceDevice,
  InMemoryWorld,
  primitive,
  serviceOn,
} from '@holdfast/in-memory-cluster';
import { type ClusterInformation, changeToJson, diffConfigurations } from '@holdfast/model';
import type { PreviewAnswer } from '@holdfast/protocol';
import { computePreview } from '@holdfast/what-if';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];

function running(): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  world.configure('n1', { resources: [fenceDevice(), primitive('web')] });
  world.run(3000, () => world.where('web').length === 1);
  world.run(1000);
  return world;
}

function preview(world: InMemoryWorld, change?: unknown): PreviewAnswer {
  const asked = world.request('n2', { kind: 'preview', ...(change === undefined ? {} : { change }) });
  world.run(2000, () => world.answers.has(asked));
  const answer = world.answers.get(asked);
  if (!answer?.ok) throw new Error(JSON.stringify(answer));
  return answer.value as PreviewAnswer;
}

function seconds({ header }: ClusterInformation): number {
  return Number(header['execution-date']);
}

describe('a preview', () => {
  test('returns the current state, not the input of the last transition', () => {
    const world = running();
    const before = preview(world);
    world.run(120_000);
    const later = preview(world);
    expect(seconds(later.now) - seconds(before.now)).toBeGreaterThanOrEqual(119);
    expect(later.now.status.nodes.map(({ name }) => name)).toEqual(NAMES);
    expect(later.after).toBeNull();
  });

  test('returns the configuration that a change would produce, without applying it', () => {
    const world = running();
    const { configuration } = preview(world).now;
    const resources = configuration.resources.filter(({ id }) => id === 'web');
    const change = changeToJson(diffConfigurations(configuration, { ...configuration, resources }));
    const { after } = preview(world, change);
    expect(after?.configuration.resources?.map(({ id }) => id)).toEqual(['web']);
    // The change removes the only fence device, so fencing is disabled.
    expect(JSON.stringify(after?.configuration.options)).toContain('"fencing-enabled","value":"false"');
    expect(preview(world).now.configuration.resources).toHaveLength(2);
  });
});

test('a parameter too long to pass to an agent is refused before it is committed', () => {
  const world = running();
  const blocks = (value: string) => [{ id: 'own', rules: [], pairs: [{ id: 'own-x', name: 'x', value }] }];
  const limit = 131_071 - 'OCF_RESKEY_x='.length;
  const refused = world.configure('n1', {
    resources: [fenceDevice(), { ...primitive('web'), params: blocks('ä'.repeat(limit / 2 + 1)) }],
  });
  world.run(1000, () => world.answers.has(refused));
  expect(world.answers.get(refused)).toMatchObject({
    ok: false,
    error: { message: expect.stringContaining('web: the parameter x is longer than the 131071 bytes') },
  });
  const taken = world.configure('n1', {
    resources: [fenceDevice(), { ...primitive('web'), params: blocks('x'.repeat(limit)) }],
  });
  world.run(1000, () => world.answers.has(taken));
  expect(world.answers.get(taken)).toMatchObject({ ok: true });
  const many = Array.from({ length: 9 }, (_, at) => ({
    id: `own-${at}`,
    name: `p${at}`,
    value: 'x'.repeat(120_000),
  }));
  const together = world.configure('n1', {
    resources: [fenceDevice(), { ...primitive('web'), params: [{ id: 'own', rules: [], pairs: many }] }],
  });
  world.run(1000, () => world.answers.has(together));
  expect(world.answers.get(together)).toMatchObject({
    ok: false,
    error: {
      message: expect.stringContaining('web: the total size of its parameters exceeds 1048576 bytes'),
    },
  });
});

test('an invalid value for an option that older nodes do not know is refused before it is committed', () => {
  const world = running();
  const set = (value: string) => {
    const pairs = [{ name: 'early-warning-health', value }];
    const asked = world.configure('n1', { options: [{ id: 'o', rules: [], pairs }] });
    world.run(1000, () => world.answers.has(asked));
    return world.answers.get(asked);
  };
  expect(set('perhaps')).toMatchObject({ ok: false, error: { code: 'CONFIG_INVALID' } });
  expect(set('yes')).toMatchObject({ ok: true });
});

test('a preview does not assume that the fencing of a lost node will succeed', () => {
  const cluster = new CrmCluster(`${FENCING}\n${serviceOn('web', 'n3')}\nlocation next web 5: n1`);
  cluster.fenceWorks = false;
  cluster.kill('n3', true);
  cluster.run(20_000);
  const { now } = preview(cluster);
  const draft = new ConfigurationDraft(now.configuration);
  setNodeAttribute(draft, 'n1', 'standby', 'on');
  const { steps } = computePreview(now, { ...now, configuration: draft.configuration() });
  expect(steps.filter(({ subject }) => subject === 'web')).toEqual([]);
});
