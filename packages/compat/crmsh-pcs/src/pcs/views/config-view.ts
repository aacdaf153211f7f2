import type { StatusReport } from '@holdfast/client';
import type { XmlElement } from '@holdfast/formats';
import { CONSTRAINT_KINDS, constraintsView } from './constraint-view.ts';
import { alertsView, defaultsView, levelLines, tagsView } from './object-views.ts';
import { propertiesView } from './property-view.ts';
import { resourceLines, resourcesView, selectedResources } from './resource-view.ts';
import { indented, type ViewOptions } from './view-formatting.ts';

const FULL: ViewOptions = { full: true, all: false, noExpireCheck: false };

/** Formats `pcs config`, which shows the entire configuration. */
export function configView(configuration: XmlElement, { cluster, nodes }: StatusReport): string[] {
  const blocks = [
    [`Cluster Name: ${cluster.name}`, 'Pacemaker Nodes:', ` ${nodes.map(({ name }) => name).join(' ')}`],
    ['Resources:', ...indented(resourcesView(configuration, [], 'resource'))],
    [
      'Stonith Devices:',
      ...indented(selectedResources(configuration, [], 'stonith').flatMap(resourceLines)),
      'Fencing Levels:',
      ...indented(levelLines(configuration)),
    ],
    constraintsView(configuration, CONSTRAINT_KINDS, FULL),
    alertsView(configuration),
    [
      'Resources Defaults:',
      ...indented(defaultsView(configuration, 'rsc_defaults', { ...FULL, full: false })),
      'Operations Defaults:',
      ...indented(defaultsView(configuration, 'op_defaults', { ...FULL, full: false })),
    ],
    propertiesView(configuration, []),
    ['Tags:', ...indented(tagsView(configuration, []), 1)],
  ];
  return blocks.flatMap((lines, at) => (at === 0 ? lines : ['', ...lines]));
}

/** Formats `status nodes`: the node names, grouped by state. */
export function nodeStatesView({ nodes, resources }: StatusReport): string[] {
  const runs = (node: string): boolean => resources.some((each) => each.nodes.includes(node));
  const kindOf = ({ name, state, standby, maintenance }: StatusReport['nodes'][number]): string => {
    if (state !== 'online') return 'Offline';
    if (standby) return runs(name) ? 'Standby with resource(s) running' : 'Standby';
    return maintenance ? 'Maintenance' : 'Online';
  };
  const kinds = ['Online', 'Standby', 'Standby with resource(s) running', 'Maintenance', 'Offline'];
  const lines = (among: StatusReport['nodes']): string[] =>
    kinds.map((kind) => {
      const names = among.filter((each) => kindOf(each) === kind).map(({ name }) => name);
      return ` ${[`${kind}:`, ...names].join(' ')}`;
    });
  return ['Pacemaker Nodes:', ...lines(nodes), 'Pacemaker Remote Nodes:', ...lines([])];
}
