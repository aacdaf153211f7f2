import type { XmlElement } from '@holdfast/formats';
import { optionValue } from '@holdfast/model';
import type { PcsArguments, PcsQuery } from './pcs-arguments.ts';
import { STATUS } from './pcs-cluster.ts';
import { pairsIn, sectionOf } from './views/view-formatting.ts';

/**
 * Translates `status [--full] [--hide-inactive]` to the cluster name, warnings and `crm_mon`'s output. On a terminal
 * without options it becomes `holdfast status`, which also gives reasons.
 */
export function fullStatus(options: PcsArguments['options']): PcsQuery {
  if (process.stdout.isTTY && options.size === 0) return STATUS;
  const args = [
    '--one-shot',
    ...(options.has('hide-inactive') ? [] : ['--inactive']),
    ...(options.has('full') ? ['--show-detail', '--show-node-attributes', '--failcounts', '--tickets'] : []),
  ];
  return { ...STATUS, call: { program: 'crm_mon', args, before: headOf } };
}

/** Translates `status cluster`, which shows the summary and the nodes but no resources. */
export function clusterStatus(): PcsQuery {
  const args = ['--one-shot', '--exclude', 'all', '--include', 'summary,nodes', '--exclude', 'options'];
  return { ...STATUS, call: { program: 'crm_mon', args, below: 'Cluster Status:' } };
}

const MOVED = /^cli-(?:prefer|ban)-/;

function headOf(
  configuration: XmlElement,
  { cluster }: { readonly cluster: { readonly name: string } },
): string[] {
  const options = new Map(sectionOf(configuration, 'crm_config').flatMap(pairsIn));
  const fencing = options.get('stonith-enabled') ?? options.get('fencing-enabled');
  const hasDevice = sectionOf(configuration, 'resources').some(
    ({ attributes }) => attributes.class === 'stonith',
  );
  const moved = sectionOf(configuration, 'constraints').flatMap(({ attributes: { id = '', rsc } }) =>
    MOVED.test(id) && rsc ? [`'${rsc}'`] : [],
  );
  const warnings = [
    ...(hasDevice || !optionValue('fencing-enabled', fencing)
      ? []
      : ['No stonith devices and stonith-enabled is not false']),
    ...(moved.length > 0
      ? [
          `Following resources have been moved and their move constraints are still in place: ${[...new Set(moved)].sort().join(', ')}`,
          "Run 'pcs constraint location' or 'pcs resource clear <resource id>' to view or remove the constraints, respectively",
        ]
      : []),
  ];
  return [
    `Cluster name: ${cluster.name}`,
    ...(warnings.length > 0 ? ['', 'WARNINGS:', ...warnings, ''] : []),
  ];
}
