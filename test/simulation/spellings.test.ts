// @module-tag soak

import { ConfigurationDraft } from '@holdfast/formats';
import { type Configuration, changeToJson, diffConfigurations } from '@holdfast/model';
import type { ApiRequest } from '@holdfast/protocol';
import {
  configuredWith,
  drawSiteDesign,
  redefine,
  Scenario,
  SeededRandom,
  type SiteDesign,
  spellConfiguration,
} from '@holdfast/simulator';
import { describe, expect, it } from 'vitest';
import { computePolicy } from './compute-policy.ts';

const DESIGNS = 2;
const SPELLINGS = 5;
const CLONES = ['promotable', 'unique clone', 'clone-max=1', 'clone-max=2'] as const;

/** A running cluster with one spelling of a design, and with its ticket granted. */
class Cluster extends Scenario {
  readonly design: SiteDesign;
  readonly random: SeededRandom;

  constructor(design: SiteDesign, configuration: Configuration, random: SeededRandom) {
    const watchdogMs = design.features.has('watchdog') ? 1 : 0;
    super({
      seed: 1,
      computePolicy,
      design: {},
      extras: { slow: 0, lifelike: true, watchdogMs, database: false },
      reshape: () => ({ ...design.cluster, ...configuredWith(configuration) }),
    });
    this.design = design;
    this.random = random;
    this.setTicket('n1', true);
  }

  send(host: string, request: ApiRequest): void {
    let response: unknown;
    this.world.request(host, request, (reply) => {
      response = reply;
    });
    this.run(2000);
    expect(response).toMatchObject({ ok: true });
  }

  setTicket(host: string, granted: boolean): void {
    this.send(host, { kind: 'siteTicket', id: 'main', change: { granted: String(granted) }, origin: 'test' });
  }

  hostsOf(service: string): readonly string[] {
    return this.world.checkers.exclusive.hostsOf(service);
  }

  servicesOn(host: string): string[] {
    return this.world.checkers.exclusive.servicesOn(host).sort();
  }

  /** Cuts off a host of the service, and waits for the consequences. */
  isolate(service: string, forMs = 15_000): { lost: string; other: string } {
    const { network, design } = this.world;
    const lost = this.hostsOf(service).toSorted()[0]!;
    const others = design.hostNames.filter((each) => each !== lost);
    this.world.observeQuorum();
    for (const each of others) {
      network.setCut(lost, each, 0, true);
      network.setCut(each, lost, 0, true);
    }
    this.run(forMs);
    return { lost, other: others[0]! };
  }

  /** Expects as many instances of each limited service as the design intends. */
  expectIntendedCounts(): void {
    const once = ['store', 'single', 'worker:0', 'worker:1'].map((each) => [each, 1] as const);
    const intended = [...once, ...this.design.cluster.limits!];
    expect(intended.map(([service]) => [service, this.hostsOf(service).length])).toEqual(intended);
  }
}

/**
 * Runs a script on the plain form and on several spellings of generated designs. The script asserts what the design
 * intends. Afterwards, the same services must run on the same hosts, and the same hosts must have been reset.
 */
function forAllSpellings(
  features: Parameters<typeof drawSiteDesign>[1],
  script: (cluster: Cluster) => void,
): void {
  const random = new SeededRandom(features.join().length);
  for (let count = 0; count < DESIGNS; count++) {
    const design = drawSiteDesign(random, features);
    const spellings = Array.from({ length: SPELLINGS }, () => spellConfiguration(design.plain, random));
    const [plain, ...spelled] = [design.plain, ...spellings].map((configuration) => {
      const cluster = new Cluster(design, configuration, random);
      script(cluster);
      expect(cluster.world.checkers.findings).toEqual([]);
      return [...cluster.world.hosts].map(([name, { boots }]) => ({
        boots,
        services: cluster.servicesOn(name),
      }));
    });
    for (const outcome of spelled) expect(outcome).toEqual(plain);
  }
}

describe('in every spelling of a configuration', () => {
  it('the policy engine and the start gate run the intended number of instances', () => {
    forAllSpellings(['3 nodes', ...CLONES, 'promoted-max=2'], (cluster) => cluster.expectIntendedCounts());
  });

  it('the start gate replaces no instance of a lost node that is not fenced', () => {
    forAllSpellings(['3 nodes', ...CLONES, 'no fencing', 'no-quorum-policy freeze'], (cluster) => {
      cluster.isolate('worker:0');
      cluster.expectIntendedCounts();
    });
  });

  it('a node without quorum stops its exclusive instances', () => {
    forAllSpellings(['3 nodes', ...CLONES, 'no fencing', 'no-quorum-policy stop'], (cluster) => {
      const { lost } = cluster.isolate('worker:0');
      expect(
        cluster.servicesOn(lost).filter((each) => cluster.design.cluster.exclusive.includes(each)),
      ).toEqual([]);
    });
  });

  it('watchdog fencing empties a lost node before its instances are replaced', () => {
    forAllSpellings(['3 nodes', ...CLONES, 'watchdog only'], (cluster) => {
      const { lost } = cluster.isolate('db#promoted', 50_000);
      expect(cluster.servicesOn(lost)).toEqual([]);
      cluster.expectIntendedCounts();
    });
  });

  it('the node with the highest priority wins a tie', () => {
    forAllSpellings(['2 nodes', 'group', 'fence device', 'no-quorum-policy default'], (cluster) => {
      const { lost, other } = cluster.isolate('store', 60_000);
      expect(cluster.world.host(lost).boots).toBe(1);
      expect(cluster.servicesOn(other)).toEqual([]);
    });
  });

  it('a ticket stays in use while a lost node may run its clone', () => {
    forAllSpellings(['3 nodes', 'clone with ticket', 'no fencing', 'no-quorum-policy freeze'], (cluster) => {
      const { lost, other } = cluster.isolate('billing');
      cluster.setTicket(other, false);
      expect(cluster.hostsOf('billing')).toEqual([lost]);
      expect(cluster.world.host(other).node?.status()?.tickets).toMatchObject([{ usedBy: ['billing'] }]);
    });
  });

  it('a renamed resource does not start while its former self may run on a lost node', () => {
    forAllSpellings(['3 nodes', 'no fencing', 'no-quorum-policy freeze'], (cluster) => {
      const { lost, other } = cluster.isolate('store');
      const { configuration, revisions } = cluster.world.host(other).node!.configuration()!;
      const draft = new ConfigurationDraft(configuration);
      draft.rename('store', 'store-v2');
      redefine(draft, 'store-v2', cluster.design.plain, cluster.random);
      const change = diffConfigurations(
        configuration,
        draft.configuration(),
        (key) => revisions.get(key) ?? 0,
      );
      cluster.send(other, { kind: 'change', change: changeToJson(change), origin: 'test' });
      expect(cluster.hostsOf('store')).toEqual([lost]);
    });
  });
});
