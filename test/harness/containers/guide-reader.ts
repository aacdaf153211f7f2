import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { missingLines, readGuide, stepsOf, withToken } from '../guide-steps.ts';
import { POSTGRES_VERSION } from '../postgres-version.ts';
import { VIRTUAL_IP } from '../rack/rack.ts';
import { addressOf } from '../rack/switch.ts';
import type { SystemdCluster } from './systemd-cluster.ts';

/** Types the commands of the PostgreSQL guides on hosts with systemd, and puts in what they leave to their reader. */
export class GuideReader {
  readonly #cluster: SystemdCluster;
  readonly #series: string;
  /** Further texts to replace. `PASSWORD` becomes the last one that a command has printed. */
  readonly replacements = new Map<string, string>();
  /** The number of commands so far. */
  commands = 0;
  #token = '';

  /** @param series the hosts' major version of PostgreSQL */
  constructor(cluster: SystemdCluster, series = POSTGRES_VERSION) {
    this.#cluster = cluster;
    this.#series = series;
  }

  /** Starts Debian's database on each host, as its package does, and forms a cluster with a fence device. */
  async formCluster(unit = 'postgresql'): Promise<void> {
    const [first, ...others] = this.#cluster.machines;
    await this.onAll(`systemctl enable --now ${unit} 2>&1`);
    const printed = (await first?.type('holdfast cluster init --name shop')) ?? '';
    for (const each of others) await each.type(/^holdfast cluster join \S+$/m.exec(printed)?.[0] ?? 'false');
    const hosts = this.#cluster.machines.map(({ name }) => name).join(' ');
    const device = `primitive power stonith:fence_rack meta provides=power params socket=/mnt/shared/power.sock pcmk_host_list="${hosts}"`;
    await first?.type(`holdfast configure '${device}'`);
    this.commands += 2 + others.length;
  }

  onAll(line: string): Promise<string[]> {
    return Promise.all(this.#cluster.machines.map((machine) => machine.type(line)));
  }

  /** Installs the files of a section and runs its commands. Returns their output. */
  async follow(page: string, heading: string): Promise<string> {
    const section = this.#adapted(readGuide(page, heading), false);
    for (const [, path, text = ''] of section.matchAll(/`(\/[^`]+)`[^`]*:\n\n```text\n(.*?)```/gs)) {
      writeFileSync(join(this.#cluster.shared, 'file'), this.#adapted(text));
      await this.onAll(`install -D -m 644 /mnt/shared/file ${path}`);
    }
    let printed = '';
    for (const step of stepsOf(section)) {
      const line = `{ ${withToken(this.#adapted(step.command), this.#token)}; } 2>&1`;
      const node = this.replacements.get(step.node) ?? step.node;
      const outputs =
        node === 'all' ? await this.onAll(line) : [await this.#cluster.machine(node).type(line)];
      const shown = step.shown.map((each) =>
        this.#adapted(each).replace(/(?<=:)[0-9a-f]{32}(?=@)/, 'PASSWORD'),
      );
      for (const output of outputs) expect(missingLines({ ...step, shown }, output), output).toEqual([]);
      const password = /:([0-9a-f]{32})@/.exec(outputs.join())?.[1];
      if (password) this.replacements.set('PASSWORD', password);
      this.#token = /\bhf1\.\S+/.exec(outputs.join())?.[0] ?? this.#token;
      printed += outputs.join('');
      this.commands++;
    }
    return printed;
  }

  #adapted(text: string, isTyped = true): string {
    const fixed = text
      .replaceAll('192.0.2.10', VIRTUAL_IP)
      .replaceAll('192.0.2.11', addressOf('public', 101))
      .replace(/(?<=\/postgresql\/|pg_ctlcluster )15\b/g, this.#series);
    const given = isTyped ? [...this.replacements] : [];
    return given.reduce(
      (result, [from, to]) =>
        result.replace(new RegExp(`(?<!\\w)${from.replace(/\W/g, '\\$&')}(?!\\w)`, 'g'), to),
      fixed,
    );
  }
}
