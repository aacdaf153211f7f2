import type { XmlElement } from '@holdfast/formats';
import { isRecordConstraint, recordMarks } from '@holdfast/model';
import type { Cluster } from '../cluster.ts';
import { CommandFailure, EXIT } from '../command-call.ts';
import { LeaderWait } from '../leader-wait.ts';
import { findElement, localCibDocument } from './cib-document.ts';

/**
 * Answers the local query with which DRBD's handlers begin. If it shows the handler's constraint, DRBD resumes I/O at
 * once. A node that is cut off cannot know whether the others have removed that constraint, so it shows one only after
 * a leader has confirmed its copy. Without the constraint, the handler itself waits for a leader.
 * @param timeoutMs how long to wait for that confirmation, which the handler that removes the constraint needs too
 */
export async function drbdHandlerDocument(cluster: Cluster, timeoutMs: number): Promise<XmlElement> {
  const document = await localCibDocument(cluster);
  const { configuration } = cluster.configuration();
  const marks = recordMarks(configuration);
  const ofOperators = new Set(
    configuration.constraints.flatMap((each) => (isRecordConstraint(each, marks) ? [] : each.id)),
  );
  const isRecord = ({ name, attributes }: XmlElement) =>
    name === 'rsc_location' && !ofOperators.has(attributes.id ?? '');
  if (!findElement(document, isRecord)) return document;
  try {
    await new LeaderWait(cluster, timeoutMs).readBarrier();
  } catch (error) {
    if (error instanceof CommandFailure && error.code === EXIT.timeout) return without(document, isRecord);
    throw error;
  }
  return localCibDocument(cluster);
}

function without(element: XmlElement, isOmitted: (element: XmlElement) => boolean): XmlElement {
  const children = element.children.filter((each) => !isOmitted(each));
  return { ...element, children: children.map((each) => without(each, isOmitted)) };
}
