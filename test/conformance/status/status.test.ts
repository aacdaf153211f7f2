// @module-tag system

import { existsSync } from 'node:fs';
import { type ClusterInformation, primitivesOf } from '@holdfast/model';
import { computeTransition, Role, readCluster } from '@holdfast/policy-engine';
import type { ResourceReport } from '@holdfast/protocol';
import { describe, expect, it } from 'vitest';
import { partOf } from '../../../packages/core/planning/src/engine-input/own-view.ts';
import { byResource } from '../../../packages/core/status/src/resource-state-cache.ts';
import { formatResources } from '../../../packages/libraries/admin/src/status/format-resources.ts';
import { paint } from '../../../packages/libraries/admin/src/status/terminal-colours.ts';
import { documentOf } from '../scheduler/fuzz/compare-clusters.ts';
import { generateCluster } from '../scheduler/fuzz/generate-cluster.ts';
import { withLegacyNames } from '../scheduler/fuzz/legacy-names.ts';
import { missingPacemaker } from '../scheduler/fuzz/pacemaker-simulator.ts';
import { degradedOutsideMonitor } from './degraded.ts';
import { CRM_MON, type CrmMonInstance, crmMonInstances } from './pacemaker-crm-mon.ts';
import { reportsFor, reportsOfDocument } from './resource-reports.ts';
import { smallCib } from './small-cib.ts';

const PLAIN = paint(false);
const SEEDS = Array.from({ length: 150 }, (_unused, index) => index + 1);

describe('the status report of generated clusters', () => {
  it('lists exactly the instances that the policy engine considers active', () => {
    for (const seed of SEEDS) {
      const cluster = generateCluster(seed);
      const { state, instances } = computeTransition(cluster);
      const reports = reportsFor(cluster, byResource(instances));
      const reported = reports.flatMap(({ copies = [], id }) => copies.map(({ node }) => `${id} ${node}`));
      const acted = state.allResources
        .filter((each) => each.isPrimitive && (each.role !== Role.stopped || each.pendingTask))
        .flatMap(({ configured, runningOn, pendingNode }) =>
          (runningOn.length > 0 ? runningOn : pendingNode ? [pendingNode] : []).map(
            ({ name }) => `${configured.id} ${name}`,
          ),
        );
      const shown = new Set(reports.map(({ id }) => id));
      const expected = acted.filter((each) => shown.has(each.split(' ')[0] ?? ''));
      expect([...new Set(reported)].sort(), `seed ${seed}`).toEqual([...new Set(expected)].sort());
    }
  });

  it('is the same when resources are unpacked incrementally', () => {
    for (const cluster of SEEDS.map(generateCluster)) {
      // Resources on a remote node depend on its connection. A live Holdfast cluster has no remote nodes.
      if (cluster.status.nodes.some(({ remoteNode }) => remoteNode)) continue;
      const whole = reportsFor(cluster, byResource(readCluster(cluster).instances));
      const parts = cluster.configuration.resources.flatMap((resource) => readPart(cluster, resource.id));
      const inParts = reportsFor(cluster, new Map(parts));
      const ids = new Set(cluster.configuration.resources.flatMap(primitivesOf).map(({ id }) => id));
      const configured = (reports: readonly ResourceReport[]) => reports.filter(({ id }) => ids.has(id));
      expect(configured(inParts)).toEqual(configured(whole));
    }
  });
});

function readPart(cluster: ClusterInformation, top: string) {
  const resource = cluster.configuration.resources.find(({ id }) => id === top);
  const ids = new Set(resource ? primitivesOf(resource).map(({ id }) => id) : []);
  return [...byResource(readCluster(partOf(cluster, ids), { definitions: cluster.configuration }).instances)];
}

describe.skipIf(!existsSync(CRM_MON))("compared with Pacemaker's crm_mon on the same CIB", () => {
  it.skipIf(missingPacemaker() !== undefined)(
    'the status of a generated cluster has no missing or different facts',
    () => {
      const nowSeconds = Math.floor(Date.now() / 1000);
      let answered = 0;
      for (const seed of SEEDS.slice(0, 60)) {
        const cluster = generateCluster(seed);
        const document = documentOf(cluster);
        // On an offline node `crm_mon` omits clone instances, whereas Holdfast reports all that may be running.
        const present = new Set(
          cluster.status.nodes.filter(({ crmd }) => crmd === 'online').map(({ name }) => name),
        );
        const isPresent = ({ node }: CrmMonInstance) => present.has(node);
        const expected = crmMonInstances(documentOf(withLegacyNames(cluster)))?.filter(isPresent);
        if (expected === undefined) continue;
        answered++;
        const reported = reportsOfDocument(document, nowSeconds).flatMap(asCrmMonInstances).filter(isPresent);
        // `crm_mon` shows a pending operation on every node of the resource, Holdfast only on the node that runs it.
        const isSettled = ({ role }: CrmMonInstance) => !role.endsWith('ing');
        const busy = new Set(
          [...reported, ...expected].filter((each) => !isSettled(each)).map((each) => each.resource),
        );
        // Pacemaker 2.1.5 treats a degraded result of any operation but a monitor as a failure.
        const older = degradedOutsideMonitor(cluster);
        const settled = (instances: readonly CrmMonInstance[]) =>
          instances
            .filter(({ resource }) => !busy.has(resource) && !older.has(resource))
            .map((instance) => JSON.stringify(instance))
            .sort();
        expect(settled(reported), `seed ${seed}`).toEqual(settled(expected));
        const places = (instances: readonly CrmMonInstance[]) =>
          instances.map(({ resource, node }) => `${resource} ${node}`);
        expect(places(reported), `seed ${seed}`).toEqual(expect.arrayContaining(places(expected)));
      }
      expect(answered).toBeGreaterThan(40);
    },
  );

  it.each([
    ['maintenance', '(maintenance)', 'maintenance-mode=true'],
    ['a normal cluster', 'Started n1\n', 'maintenance-mode=false'],
  ])('shows the state of each resource: %s', (_what, shown, option) => {
    const document = smallCib({ option });
    const reports = reportsOfDocument(document, 1000);
    expect(reports.flatMap(asCrmMonInstances)).toEqual(
      expect.arrayContaining(crmMonInstances(document) ?? []),
    );
    for (const line of formatResources(reports, PLAIN).filter((each) => each.includes('(ocf')))
      if (!line.includes('db')) expect(`${line}\n`).toContain(shown);
  });

  it.each([
    [8, 'Promoted n1, Unpromoted n2'],
    [9, 'FAILED Promoted n1, Unpromoted n2'],
    [190, 'FAILED Promoted n1, Unpromoted n2'],
    [191, 'Promoted (degraded) n1, Unpromoted n2'],
    [7, 'FAILED'],
    [1, 'FAILED'],
  ])('shows the result of a monitor that returns %i', (monitored, shown) => {
    const document = smallCib({ monitored });
    const reports = reportsOfDocument(document, 1000);
    expect(reports.flatMap(asCrmMonInstances)).toEqual(
      expect.arrayContaining(crmMonInstances(document) ?? []),
    );
    expect(formatResources(reports, PLAIN).join('\n')).toContain(`Stateful):\t ${shown}`);
  });

  it('shows an unmanaged group and the promoted instance of a clone', () => {
    const document = smallCib({ groupMeta: 'is-managed' });
    const reports = reportsOfDocument(document, 1000);
    expect(reports.flatMap(asCrmMonInstances)).toEqual(
      expect.arrayContaining(crmMonInstances(document) ?? []),
    );
    const lines = formatResources(reports, PLAIN).join('\n');
    expect(lines).toContain('ip\t(ocf:pacemaker:Dummy):\t Started n1 (unmanaged)');
    expect(lines).toContain('db\t(ocf:pacemaker:Stateful):\t Promoted n1, Unpromoted n2');
  });
});

function asCrmMonInstances({ id, copies = [] }: ResourceReport): CrmMonInstance[] {
  return copies.map(({ node, role, failed, unmanaged, blocked = false, removed = false }) => ({
    resource: id.replace(/:\d+$/, ''),
    node,
    role,
    managed: !unmanaged,
    blocked,
    failed,
    removed,
  }));
}
