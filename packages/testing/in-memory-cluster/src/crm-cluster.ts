import { ConfigurationDraft, parseStatements } from '@holdfast/formats';
import { changeToJson, diffConfigurations } from '@holdfast/model';
import { policyAnswer } from '@holdfast/node';
import { computeTransition } from '@holdfast/policy-engine';
import type { ApiRequest, ResourceReport, StatusReport } from '@holdfast/protocol';
import { expect } from 'vitest';
import { bootCluster } from './cluster-fixtures.ts';
import { InMemoryWorld } from './in-memory-world.ts';

export const NODES = ['n1', 'n2', 'n3'];
export const FENCING = 'primitive power stonith:fence_test meta provides=power params ipport=1';

/** An in-memory cluster, by default of three nodes, that is configured in crm syntax. */
export class CrmCluster extends InMemoryWorld {
  readonly draft = new ConfigurationDraft();

  constructor(text: string, nodes: readonly string[] = NODES, featureLevel?: number) {
    super();
    if (featureLevel !== undefined) for (const name of nodes) this.featureLevels.set(name, featureLevel);
    this.policy = (input) => policyAnswer(computeTransition(input));
    bootCluster(this, nodes);
    this.load(`${nodes.map((name) => `node ${name}`).join('\n')}\n${text}`);
    this.run(2000);
  }

  /** Sends a request to the leader and waits until it is accepted. */
  submit(request: ApiRequest): void {
    this.run(10_000, () => this.leader() !== undefined);
    const id = this.request(this.leader()?.name ?? '', request);
    this.run(5000, () => this.answers.has(id));
    expect(this.answers.get(id)).toMatchObject({ ok: true });
  }

  /** Commits one change and gives the cluster time to act on it. */
  edit(edit: (draft: ConfigurationDraft) => void, settleMs = 1500): void {
    const before = this.draft.configuration();
    edit(this.draft);
    const change = changeToJson(diffConfigurations(before, this.draft.configuration()));
    this.submit({ kind: 'change', change, origin: 'test' });
    this.run(settleMs);
  }

  load(text: string, settleMs?: number): void {
    this.edit((draft) => draft.update(parseStatements(text)), settleMs);
  }

  maintenance(on: boolean): void {
    this.load(`property maintenance-mode=${on}`);
  }

  stopDaemon(name: string): void {
    this.feed(this.host(name), { kind: 'shutdown', timeoutMs: 60_000 });
    this.run(10_000, () => this.host(name).node === null);
    expect(this.host(name).exit).toMatchObject({ clean: true });
    this.run(1500);
  }

  /** Makes enough changes to trigger a snapshot, then restarts the named daemons from it one at a time. */
  restartFromSnapshot(names: readonly string[], whileDown: (name: string) => void = () => undefined): void {
    for (let count = 0; count < 40; count++) this.load(`property filler=${'x'.repeat(300)}${count}`, 10);
    this.run(1000);
    for (const name of names) {
      this.kill(name, false);
      whileDown(name);
      this.boot(name);
      this.run(6000);
    }
  }

  status(): StatusReport {
    const status = this.leader()?.node?.status();
    if (!status) throw new Error('there is no leader');
    return status;
  }

  resource(id: string): ResourceReport | undefined {
    return this.status().resources.find((each) => each.id === id);
  }

  /** Returns the operations other than monitors since the last call, in the form `n1 start web`. */
  takeOperations(): string[] {
    return this.trail.splice(0).map((line) => line.replace(/^[\d.]+ /, ''));
  }

  ownershipRecords(): string[] {
    const owners = [...(this.leader()?.node?.inspect().owners ?? [])];
    return owners.flatMap(([instance, all]) => all.map(({ node }) => `${instance}@${node}`)).sort();
  }

  logged(event: string): string[] {
    return [...this.hosts.values()].flatMap(({ logs }) => logs.filter((line) => line.includes(` ${event} `)));
  }
}

/** Returns the crm definition of a primitive whose agent identifies the service by the parameter `at`. */
export function service(id: string, rest = ''): string {
  return `primitive ${id} ocf:test:Dummy params at=/srv/${id} ${rest}`;
}
