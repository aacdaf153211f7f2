import {
  type ChangeOperation,
  type Configuration,
  DRILLS_SET,
  entitiesOf,
  entityId,
  entityKey,
  HoldfastError,
  hiddenPartsOf,
  resourceIdOf,
  revisionedConfiguration,
  revisionedConfigurationText,
  secretTest,
} from '@holdfast/model';
import { type AccessNode, elementsIn } from './access-node.ts';
import type { AccessQuery, AccessVerdict, RestrictedUser } from './access-query.ts';
import { cibTree, configurationIn } from './cib-tree.ts';
import { EffectivePermissions } from './effective-permissions.ts';
import { harmlessAnswer } from './harmless-answers.ts';
import { isFullyReadable } from './hidden-parts.ts';
import { permittedAttribute, permittedOperations } from './permitted-change.ts';
import { validateAclXpaths } from './validate-acl-xpaths.ts';
import { visibleState } from './visible-state.ts';
import { visibleStatus } from './visible-status.ts';

type Query<K extends AccessQuery['kind']> = Extract<AccessQuery, { kind: K }>;

const RESOURCE_ELEMENTS: ReadonlySet<string> = new Set(['primitive', 'template', 'group', 'clone', 'bundle']);

/** Evaluates one authorization query. Takes about a second for thousands of resources. */
export function evaluateAccess(
  configuration: Configuration,
  { permissions, privateNames = [] }: RestrictedUser,
  query: AccessQuery,
): AccessVerdict {
  const isSecret = secretTest(privateNames);
  try {
    switch (query.kind) {
      case 'configuration': {
        const rights = new EffectivePermissions(cibTree(configuration), permissions, isSecret);
        const isWhole =
          rights.mayWriteConfiguration() ||
          (isFullyReadable(rights, rights.root) && hiddenPartsOf(configuration, isSecret).length === 0);
        return isWhole ? { kind: 'answer', value: null } : visibleConfiguration(rights, query);
      }
      case 'preview':
      case 'transition':
      case 'version': {
        const seesAll = new EffectivePermissions(cibTree(configuration), permissions).mayWriteConfiguration();
        return { kind: 'answer', value: seesAll ? null : harmlessAnswer(query, isSecret) };
      }
      case 'trial':
        return permittedOperations(configuration, query, permissions, isSecret);
      case 'change':
        if (query.operations.some(isAboutDrills)) {
          const rights = new EffectivePermissions(cibTree(configuration), permissions);
          if (checkGlobalRight(rights, { kind: 'all', right: 'write' }).kind !== 'answer')
            return refused('create or change drills');
        }
        return permittedOperations(configuration, query, permissions, isSecret);
      case 'attribute':
        return permittedAttribute(configuration, query, permissions, isSecret);
      case 'xpaths':
        validateAclXpaths(query.rules);
        return { kind: 'answer', value: null };
      case 'status': {
        const rights = new EffectivePermissions(cibTree(configuration, query.status), permissions);
        if (rights.visible() === undefined) return refused('read the cluster status');
        // A user who may follow the cluster's events receives the whole status there anyway.
        const seesAll = checkGlobalRight(rights, { kind: 'all', right: 'follow' }).kind === 'answer';
        return { kind: 'answer', value: seesAll ? query.status : visibleStatus(query.status, rights) };
      }
      case 'state': {
        const value = visibleState(query.state, configuration, permissions, isSecret);
        return value ? { kind: 'answer', value } : refused('read the cluster status');
      }
      case 'all':
        return checkGlobalRight(new EffectivePermissions(cibTree(configuration), permissions), query);
      case 'memory':
        return checkStatusWrite(
          new EffectivePermissions(cibTree(configuration, query.status), permissions),
          query,
        );
    }
  } catch (error) {
    if (error instanceof HoldfastError) return { kind: 'error', error: error.toJSON() };
    // Fail closed, because a rule that cannot be evaluated might be a deny rule.
    const cause = error instanceof Error ? error.message : String(error);
    return refused(`access the cluster: cannot evaluate the ACLs: ${cause}`);
  }
}

/** Drills stop services and run commands as root, so storing one requires the same rights as requesting one. */
function isAboutDrills(operation: ChangeOperation): boolean {
  return (operation.kind === 'delete' ? operation.id : entityId(operation.entity)) === DRILLS_SET;
}

function refused(problem: string): AccessVerdict {
  return { kind: 'refused', problem };
}

function visibleConfiguration(rights: EffectivePermissions, query: Query<'configuration'>): AccessVerdict {
  const visible = rights.visible();
  if (visible === undefined) return refused('read the configuration');
  const configuration = configurationIn(visible);
  const known = new Map(query.revisions);
  const revisions = entitiesOf(configuration).map((each) => {
    const key = entityKey(each);
    return [key, known.get(key) ?? query.counter] as const;
  });
  const state = revisionedConfiguration(configuration, query.counter, revisions);
  return { kind: 'answer', value: revisionedConfigurationText(state) };
}

function checkGlobalRight(rights: EffectivePermissions, { right, section }: Query<'all'>): AccessVerdict {
  const inside = elementsIn(rights.root);
  const targets = section ? inside.filter(({ nodeName }) => RESOURCE_ELEMENTS.has(nodeName)) : inside;
  const may = (node: AccessNode): boolean => {
    if (right === 'write') return rights.mayWrite(node);
    // Events never include parameter values, so following them needs no read access to `nvpair` elements.
    return rights.mayRead(node) || (right === 'follow' && node.nodeName === 'nvpair');
  };
  return targets.every(may) ? { kind: 'answer', value: null } : refused('');
}

/** Authorizes clearing status records. If none matches, write access to the whole status section is required. */
function checkStatusWrite(
  rights: EffectivePermissions,
  { about, resource, node }: Query<'memory'>,
): AccessVerdict {
  const status = rights.root.childNodes.find(({ nodeName }) => nodeName === 'status');
  const states = (status?.childNodes ?? []).filter(({ id }) => node === undefined || id === node);
  const matching = states
    .flatMap((state) => elementsIn(state))
    .filter(({ nodeName, id }) => nodeName === about && (!resource || resourceIdOf(id ?? '') === resource));
  const targets = matching.length > 0 || !status ? matching : [status];
  return targets.length > 0 && targets.every((each) => rights.mayWrite(each))
    ? { kind: 'answer', value: null }
    : refused('');
}
