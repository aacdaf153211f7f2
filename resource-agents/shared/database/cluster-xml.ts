import type { AgentContext } from '@holdfast/agent-sdk';
import { resourceIdOf } from '@holdfast/model';

/** Returns a part of the cluster's configuration as XML. @throws AgentError */
export function readScope(context: AgentContext, scope: 'constraints' | 'resources'): Promise<string> {
  return context.runChecked('cibadmin', ['--query', '--scope', scope]);
}

/** Returns an attribute of an XML tag, or an empty string. */
export function attributeOf(tag: string, name: string): string {
  return new RegExp(` ${name}="([^"]*)"`).exec(tag)?.[1] ?? '';
}

/** Returns the IDs by which a constraint can name this database. @param resources the XML of that scope */
export function ownIds({ instance }: AgentContext, resources: string): string[] {
  const id = resourceIdOf(instance);
  const clones = [...resources.matchAll(/<(clone|master)(?: [^>]*?)? id="([^"]*)".*?<\/\1>/gs)];
  const clone = clones.find(([element]) => element.includes(`<primitive id="${id}"`))?.[2];
  return clone === undefined ? [id] : [id, clone];
}
