import { formatCib, readXml } from '@holdfast/formats';
import {
  type Configuration,
  harmlessData,
  isPrivateAttribute,
  type NodeState,
  ownershipSubject,
  primitivesOf,
  type ResourceHistory,
  type SecretTest,
} from '@holdfast/model';
import type { StateAnswer } from '@holdfast/protocol';
import { type AccessNode, elementsIn } from './access-node.ts';
import type { Permission } from './access-rules.ts';
import { configurationIn } from './cib-tree.ts';
import { EffectivePermissions } from './effective-permissions.ts';
import { harmlessInformation } from './harmless-answers.ts';
import { isFullyReadable } from './hidden-parts.ts';

/** Matches the name of a fail count, failure time or promotion score, and captures the resource. */
const RESOURCE_ATTRIBUTE = /^(?:fail-count|last-failure|master)-([^#:]+)/;

/**
 * Filters the state that Pacemaker's tools display, or returns undefined if the user may read none of it. Unlike
 * Pacemaker, this also omits the history of a hidden resource, which would otherwise be listed as an orphan.
 * @param stored the configuration without the adjustments that the leader makes for the policy engine
 */
export function visibleState(
  state: StateAnswer,
  stored: Configuration,
  permissions: readonly Permission[],
  isSecret: SecretTest,
): StateAnswer | undefined {
  const { information, isCurrent } = state;
  // Deleted resources that are still stopping are omitted, because the rules that protected them may be deleted too.
  const ids = new Set([...stored.resources, ...stored.templates].map(({ id }) => id));
  const { resources, templates } = information.configuration;
  const isStored = ({ id }: { readonly id: string }) => ids.has(id);
  const document = {
    ...information,
    configuration: {
      ...information.configuration,
      resources: resources.filter(isStored),
      templates: templates.filter(isStored),
    },
  };
  const rights = new EffectivePermissions(readXml(formatCib(document)), permissions, isSecret);
  if (isFullyReadable(rights, rights.root))
    return {
      ...state,
      information: rights.mayWriteConfiguration() ? document : harmlessInformation(document, isSecret),
    };
  const tree = rights.visible();
  if (tree === undefined) return undefined;
  const configuration = configurationIn({
    ...tree,
    children: tree.children.filter(({ name }) => name !== 'status'),
  });
  const hidden = new Set(resources.flatMap(primitivesOf).map(({ id }) => id));
  const shown = new Set(configuration.resources.flatMap(primitivesOf).map(({ id }) => id));
  for (const id of shown) hidden.delete(id);
  const readable = (name: string) => elementsIn(rights.root, name).filter((each) => rights.mayRead(each));
  const elements = new Map(readable('node_state').map((each) => [each.values.get('uname'), each]));
  const nodes = information.status.nodes.flatMap((node) => {
    const element = elements.get(node.name);
    const transientAttributes = harmlessData(node.transientAttributes, isSecret);
    return element ? [visibleNode({ ...node, transientAttributes }, element, rights, hidden)] : [];
  });
  const tickets = new Set(readable('ticket_state').map(({ id }) => id));
  const seesHeader = rights.mayRead(rights.root);
  return {
    isCurrent,
    isFiltered: true,
    lastChange: seesHeader ? state.lastChange : undefined,
    information: {
      ...information,
      header: seesHeader ? information.header : {},
      // A node without a state would be shown as unclean, and a state without a node would be ignored.
      configuration: {
        ...configuration,
        nodes: nodes.map(
          ({ id, name }) =>
            configuration.nodes.find((each) => each.name === name) ?? {
              id,
              name,
              attributes: [],
              utilization: [],
            },
        ),
      },
      status: { nodes, tickets: information.status.tickets.filter(({ id }) => tickets.has(id)) },
    },
  };
}

function visibleNode(
  node: NodeState,
  element: AccessNode,
  rights: EffectivePermissions,
  hiddenResources: ReadonlySet<string>,
): NodeState {
  const denied = (name: string) => elementsIn(element, name).filter((each) => !isFullyReadable(rights, each));
  const histories = new Set(denied('lrm_resource').map(({ id }) => id));
  const attributes = new Set(denied('nvpair').map(({ values }) => values.get('name')));
  const seesAttribute = ({ name = '' }: { readonly name?: string }) =>
    !attributes.has(name) &&
    !isPrivateAttribute(name) &&
    !hiddenResources.has(RESOURCE_ATTRIBUTE.exec(name)?.[1] ?? '');
  const filtered = (blocks: NodeState['transientAttributes']) =>
    blocks.map((block) => ({ ...block, pairs: block.pairs.filter(seesAttribute) }));
  const isShown = ({ id }: { readonly id: string }) =>
    !histories.has(id) && !hiddenResources.has(ownershipSubject(id).resource);
  const { absence, restrictions: _, ...state } = node;
  return {
    ...state,
    ...(absence && { absence: { ...absence, owns: absence.owns.filter(isShown) } }),
    transientAttributes: filtered(node.transientAttributes),
    transientUtilization: filtered(node.transientUtilization ?? []),
    resources: node.resources.filter(isShown).map(withoutParameters),
  };
}

/** Removes everything that is derived from parameters. A digest would let the user test guesses of a password. */
function withoutParameters({
  copy: _,
  triedWith: __,
  extra: ___,
  ...history
}: ResourceHistory): ResourceHistory {
  return {
    ...history,
    operations: history.operations.map(
      ({ opDigest, opRestartDigest, opSecureDigest, extra, ...operation }) => operation,
    ),
  };
}
