// @module-tag soak

import { existsSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { ScriptedHosts } from './scripted-hosts.ts';

const missing = [
  '/usr/bin/puppet',
  '/usr/sbin/crm',
  '/usr/sbin/pcs',
  '/usr/share/puppet/modules/corosync',
].find((each) => !existsSync(each));
const reason = missing ? `${missing} is missing` : namespacesSkipReason();
if (reason) console.warn(`Puppet: skipped, ${reason}`);

/** Facter would otherwise query the metadata addresses of cloud providers. */
const BLOCK_CLOUD_FACTS = `mkdir -p /etc/facter
echo 'facts: { blocklist: ["EC2", "GCE", "az_metadata", "cloud"] }' > /etc/facter/facter.conf`;
const DIRECTORIES = ['vardir', 'confdir', 'ssldir', 'logdir', 'rundir', 'publicdir'].map(
  (name) => `--${name} /srv/${name}`,
);

describe.skipIf(reason).each(['crm', 'pcs'])("Puppet's Corosync module with the provider %s", (provider) => {
  let hosts: ScriptedHosts;

  beforeAll(async () => {
    hosts = new ScriptedHosts();
    await hosts.start(1, BLOCK_CLOUD_FACTS);
    const blocked = await hosts.type(`ruby -rfacter -e 'puts Facter::Options[:blocked_facts]'`);
    expect(blocked.split('\n')).toEqual(
      expect.arrayContaining(['ec2_metadata', 'ec2_userdata', 'gce', 'az_metadata', 'cloud']),
    );
  });
  afterAll(() => hosts?.close());

  /** Applies a manifest twice, and returns the configuration. Exit code 2 means changes, and 0 none. */
  async function converge(manifest: string, round = 1): Promise<string> {
    const options = `--detailed-exitcodes --color false --modulepath /usr/share/puppet/modules ${DIRECTORIES.join(' ')}`;
    const apply = `FACTER_provider=${provider} FACTER_round=${round} puppet apply ${options} ${import.meta.dirname}/${manifest}`;
    for (const code of [2, 0])
      expect(await hosts.type(`set +e; ${apply}; echo "exit code $?"`)).toContain(`exit code ${code}\n`);
    return hosts.type('crm configure show');
  }

  test('creates every kind of object, and changes nothing in the second run', async () => {
    expect(await converge('cluster.pp')).toMatch(
      /fake="round 1".*clone caches cache.*order front-first.*batch-limit=11/s,
    );
    await hosts.type('holdfast status --wait web=running');
  });

  test('changes and removes objects', async () => {
    const shown = await converge('cluster.pp', 2);
    expect(shown).toMatch(/fake="round 2".*web 52: pcmk-1.*resource-stickiness=102/s);
    expect(shown).not.toMatch(/spare|together|front-first|batch-limit/);
  });

  test('commits a shadow CIB', async () => {
    expect(await converge('shadow.pp')).toContain('node-action-limit=7');
  });
});
