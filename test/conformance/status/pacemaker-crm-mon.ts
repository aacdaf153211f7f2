import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { readXml, type XmlElement } from '@holdfast/formats';
import { CRM_SIMULATE } from '../scheduler/fuzz/pacemaker-simulator.ts';

/**
 * The path of Pacemaker's `crm_mon`, next to its `crm_simulate`. Under npm, Holdfast's command of the same name comes
 * first in `PATH`.
 */
export const CRM_MON = join(dirname(CRM_SIMULATE), 'crm_mon');

/** One active instance as Pacemaker's `crm_mon` shows it. */
export interface CrmMonInstance {
  /** The resource ID without the instance number, which is arbitrary. */
  readonly resource: string;
  readonly node: string;
  readonly role: string;
  readonly managed: boolean;
  readonly blocked: boolean;
  readonly failed: boolean;
  readonly removed: boolean;
}

/** Returns the instances that `crm_mon` shows as active for a CIB, or undefined if it prints none. */
export function crmMonInstances(document: string): CrmMonInstance[] | undefined {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-monitor-'));
  try {
    const file = join(directory, 'cib.xml');
    writeFileSync(file, document);
    const env = { ...process.env, CIB_file: file, LC_ALL: 'C', TZ: 'UTC' };
    const run = spawnSync(CRM_MON, ['-1', '--output-as=xml'], { env, encoding: 'utf8' });
    // For a CIB that it rejects, `crm_mon` prints an empty result and exits with 0.
    if (run.status !== 0 || !run.stdout.includes('<resources')) return undefined;
    return elements(readXml(run.stdout), 'resource').flatMap(instancesOf);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

function instancesOf(element: XmlElement): CrmMonInstance[] {
  const { attributes } = element;
  const is = (name: string): boolean => attributes[name] === 'true';
  return elements(element, 'node').map((node) => ({
    resource: (attributes['id'] ?? '').replace(/:\d+$/, ''),
    node: node.attributes['name'] ?? '',
    role: attributes['role'] ?? '',
    managed: is('managed'),
    blocked: is('blocked'),
    failed: is('failed'),
    removed: is('orphaned'),
  }));
}

function elements(parent: XmlElement, name: string): XmlElement[] {
  return parent.children.flatMap((each) => [...(each.name === name ? [each] : []), ...elements(each, name)]);
}
