import { isNodeName } from '@holdfast/model';
import { importCorosync } from '../corosync/import-corosync.ts';
import {
  type ForeignFile,
  ImportReport,
  type ImportResult,
  type MachineSettings,
  type Outcome,
} from '../import-result.ts';
import { importCib, readCib } from './import-cib.ts';
import { readSbd, reportSbd } from './import-sbd.ts';
import { linesOf } from './shell-variables.ts';

/** The variables that configure Pacemaker's own daemons and their debugging. */
const OWN_VARIABLE = /^(PCMK_|VALGRIND_OPTS$|G_SLICE$|MALLOC_)/;

/** Reports the variables that Pacemaker's agents inherited. The values are omitted, because they may be passwords. */
function reportEnvironment({ name: file, text }: ForeignFile, list: ImportReport): void {
  for (const { line, key } of linesOf(text)) {
    if (key === '') list.add('dropped', file, line, 'this line', 'not an assignment, and it is not run');
    else if (OWN_VARIABLE.test(key)) list.add('dropped', file, line, key, 'applies only to Pacemaker itself');
    else
      list.add(
        'changed',
        file,
        line,
        key,
        'if agents need it, add it to "agentEnvironment" in each holdfast.json',
      );
  }
}

/** The configuration files of a Pacemaker/Corosync cluster. */
export interface PacemakerFiles {
  readonly cib: ForeignFile;
  readonly corosync?: ForeignFile;
  /** `/etc/default/sbd` or `/etc/sysconfig/sbd`. */
  readonly sbd?: ForeignFile;
  /** `/etc/default/pacemaker` or `/etc/sysconfig/pacemaker`. */
  readonly environment?: ForeignFile;
  readonly booth?: readonly ForeignFile[];
  /** Resolves a host name to an address. Returns undefined if the name is unknown. */
  readonly resolve: (name: string) => string | undefined;
  /** Returns an MD5 digest in hexadecimal, for the keys of `fence_scsi`. Returns undefined if MD5 is disabled. */
  readonly md5?: (text: string) => string | undefined;
}

const NO_COROSYNC =
  'was not given, so the links, the token timeout and the quorum settings are not imported: use --corosync FILE';

/**
 * Converts a Pacemaker/Corosync configuration to Holdfast. The result has `maintenance-mode` on, so loading it starts
 * and stops nothing.
 * @throws HoldfastError XML_SYNTAX, XML_LIMIT, CIB_INVALID, CONFIG_SYNTAX with file and line
 */
export function importPacemaker(files: PacemakerFiles): ImportResult {
  const { cib, corosync, sbd, environment, booth = [], resolve, md5 } = files;
  const list = new ImportReport();
  const sbdFacts = sbd && readSbd(sbd);
  const parsed = readCib(cib, list);
  const { nodes } = parsed;
  const named: readonly MachineSettings[] = corosync
    ? importCorosync(corosync, { nodes, resolve }, list)
    : nodes.map(({ name }) => ({ name }));
  const machines = named.filter(({ name }) => isNodeName(name));
  const context = {
    members: machines.map(({ name }) => name),
    watchdogTimeout: sbdFacts?.watchdogTimeout,
    sbdDisks: sbdFacts?.disks ?? [],
    scsiKeys: { corosync, names: named.map(({ name }) => name), md5 },
  };
  const { cluster, attributes } = importCib(parsed, context, list);
  if (!corosync) list.add('changed', cib.name, 1, 'corosync.conf', NO_COROSYNC);
  if (sbd) reportSbd(sbd, cluster, list);
  if (environment) reportEnvironment(environment, list);
  for (const file of booth) importBooth(file, list);
  for (const { name } of named.filter((each) => !machines.includes(each)))
    list.add(
      'dropped',
      (corosync ?? cib).name,
      1,
      `node ${name}`,
      'invalid node name: choose a different name',
    );
  // A watchdog can be opened only once.
  const watchdog = cluster.usesSbd ? undefined : sbdFacts?.watchdog;
  return {
    configuration: cluster.configuration,
    attributes,
    machines: watchdog === undefined ? machines : machines.map((each) => ({ ...each, watchdog })),
    notes: list.notes(),
  };
}

const KEPT: Outcome = ['kept', 'booth goes on reading this file: leave it in place'];
const MANUAL: Outcome = [
  'dropped',
  'booth grants a manual ticket with an expiry time in the past, which Holdfast refuses: remove the ticket ' +
    'from this file, and use holdfast ticket grant NAME --force (docs/sites.md)',
];

/** Reports each `key = value` line of a `booth.conf`. booth itself keeps running, so nothing is converted. */
function importBooth({ name: file, text }: ForeignFile, list: ImportReport): void {
  for (const [at, line] of text.split(/\r\n?|\n/).entries()) {
    const [, key, value = ''] = /^\s*([\w-]+)\s*=\s*(.*?)\s*$/.exec(line) ?? [];
    if (key === undefined) continue;
    const [outcome, reason] = key === 'mode' && /^["']?manual\b/i.test(value) ? MANUAL : KEPT;
    list.add(outcome, file, at + 1, `${key} = ${value}`, reason);
  }
}
