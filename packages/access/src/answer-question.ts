import {
  type ChangeOperation,
  type Configuration,
  DRILLS_SET,
  entitiesOf,
  entityId,
  entityKey,
  HoldfastError,
  revisionedConfiguration,
  revisionedConfigurationText,
} from '@holdfast/model';
import { AccessMarks } from './access-marks.ts';
import type { AccessNode } from './access-node.ts';
import type { AccessQuestion, AccessVerdict, BoundUser } from './access-questions.ts';
import { cibTree, configurationIn } from './cib-tree.ts';
import { isWhole } from './hidden-parts.ts';
import { permittedOperations } from './permitted-change.ts';
import { visibleStatus } from './visible-status.ts';

type Question<K extends AccessQuestion['kind']> = Extract<AccessQuestion, { kind: K }>;

/** Evaluates one authorization query. Takes about a second for thousands of resources. */
export function answerQuestion(
  configuration: Configuration,
  { permissions }: BoundUser,
  question: AccessQuestion,
): AccessVerdict {
  try {
    switch (question.kind) {
      case 'configuration':
        return visibleConfiguration(new AccessMarks(cibTree(configuration), permissions), question);
      case 'change':
        if (question.operations.some(isAboutDrills)) {
          const marks = new AccessMarks(cibTree(configuration), permissions);
          if (mayAll(marks, { kind: 'all', right: 'write' }).kind !== 'answer')
            return refused('write down drills');
        }
        return permittedOperations(configuration, question.operations, permissions);
      case 'status': {
        const marks = new AccessMarks(cibTree(configuration, question.status), permissions);
        if (marks.visible() === undefined) return refused('see anything');
        return { kind: 'answer', value: visibleStatus(question.status, marks) };
      }
      case 'all':
        return mayAll(new AccessMarks(cibTree(configuration), permissions), question);
      case 'memory':
        return mayForget(new AccessMarks(cibTree(configuration, question.status), permissions), question);
    }
  } catch (error) {
    if (error instanceof HoldfastError) return { kind: 'error', error: error.toJSON() };
    // Fail closed, because a rule that cannot be evaluated might be a deny rule.
    return refused(`do anything: ${error instanceof Error ? error.message : String(error)}`);
  }
}

/** Drills stop services and run commands as root, so storing one requires the same rights as requesting one. */
function isAboutDrills(operation: ChangeOperation): boolean {
  return (operation.kind === 'delete' ? operation.id : entityId(operation.entity)) === DRILLS_SET;
}

function refused(problem: string): AccessVerdict {
  return { kind: 'refused', problem };
}

function visibleConfiguration(marks: AccessMarks, question: Question<'configuration'>): AccessVerdict {
  if (isWhole(marks, marks.root)) return { kind: 'answer', value: null };
  const visible = marks.visible();
  if (visible === undefined) return refused('see the configuration');
  const configuration = configurationIn(visible);
  const known = new Map(question.revisions);
  const revisions = entitiesOf(configuration).map((each) => {
    const key = entityKey(each);
    return [key, known.get(key) ?? question.counter] as const;
  });
  const state = revisionedConfiguration(configuration, question.counter, revisions);
  return { kind: 'answer', value: revisionedConfigurationText(state) };
}

function mayAll(marks: AccessMarks, { right, section }: Question<'all'>): AccessVerdict {
  const inside = elementsIn(marks.root);
  const asked = section ? inside.filter((node) => node.parentElement?.nodeName === section) : inside;
  const may = (node: AccessNode): boolean => {
    if (right === 'write') return marks.mayWrite(node);
    // Events never include parameter values, so following them needs no read access to `nvpair` elements.
    return marks.mayRead(node) || (right === 'follow' && node.nodeName === 'nvpair');
  };
  return asked.every(may) ? { kind: 'answer', value: null } : refused('');
}

/** Authorizes clearing status records. If none matches, write access to the whole status section is required. */
function mayForget(marks: AccessMarks, { about, resource, node }: Question<'memory'>): AccessVerdict {
  const status = marks.root.childNodes.find(({ nodeName }) => nodeName === 'status');
  const states = (status?.childNodes ?? []).filter(({ id }) => node === undefined || id === node);
  const meant = states
    .flatMap(elementsIn)
    .filter(({ nodeName, id }) => nodeName === about && (!resource || id?.replace(/:\d+$/, '') === resource));
  const asked = meant.length > 0 || !status ? meant : [status];
  return asked.length > 0 && asked.every((each) => marks.mayWrite(each))
    ? { kind: 'answer', value: null }
    : refused('');
}

function elementsIn(node: AccessNode): AccessNode[] {
  return [node, ...node.childNodes.flatMap(elementsIn)];
}
