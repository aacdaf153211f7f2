// @module-tag system

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { parseAgentMetadata } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { traitsByMetadata, traitsByName } from '../src/index.ts';

/** Agents whose traits are assumed from their name until their metadata is read, and two plain power agents. */
const AGENTS = [
  'fence_scsi',
  'fence_mpath',
  'fence_brocade',
  'fence_cisco_mds',
  'fence_ifmib',
  'fence_sanbox2',
  'fence_kdump',
  'fence_heuristics_ping',
  'fence_compute',
  'fence_evacuate',
  'fence_ipmilan',
  'fence_apc',
];
const pathOf = (agent: string) => `/usr/sbin/${agent}`;
const installed = AGENTS.filter((agent) => existsSync(pathOf(agent)));
if (installed.length === 0) console.log('skipped: traits of fence agents need fence-agents');

test.skipIf(installed.length === 0).each(installed)(
  'the metadata of %s matches the traits assumed from its name',
  (agent) => {
    const { stdout } = spawnSync(pathOf(agent), ['-o', 'metadata'], {
      encoding: 'utf8',
      timeout: 30_000,
      input: '',
    });
    const read = parseAgentMetadata(stdout);
    expect(read.ok).toBe(true);
    if (read.ok) expect(traitsByMetadata(agent, read.metadata.actions)).toEqual(traitsByName(agent));
  },
  40_000,
);
